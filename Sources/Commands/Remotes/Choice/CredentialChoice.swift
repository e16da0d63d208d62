import JOSE

/// The one rule that chooses the credential for a destination. It reads no variable and no file itself.
///
/// | Destination | The first of these is the caller |
/// | --- | --- |
/// | A remote | `--token`, a saved token if `--cert` is set, `--cert`, a sign-in, a saved token, the saved certificate |
/// | An address | `--token`, `CREDENCE_TOKEN`, the token in `CREDENCE_API_INFO`, `--cert`, a sign-in |
///
/// If `--address` repeats an address in `CREDENCE_API_INFO`, as suggested commands do, that token comes last.
///
/// On a Unix socket, the member takes root and its own user for administrators, whatever they send.
struct CredentialChoice {
    /// The setting by which the member identifies the caller. Nil if there is none.
    private(set) var source: ConnectionSetting?
    private(set) var token: String?
    private(set) var signIn: SignedIn?
    private(set) var ignored: [IgnoredSetting] = []

    init(for choice: ConnectionChoice, _ files: ConnectionFiles) throws(CommandFailure) {
        let settings: [ConnectionSetting: String] = choice.settings
        let tokens: [(setting: ConnectionSetting, text: String)] = Self.tokens(for: choice)
        let hasCertificate: Bool = settings[.certificateFlag] != nil
        if !hasCertificate, tokens.allSatisfy({ $0.setting == .savedToken }) {
            signIn = try files.signIn(choice.destination)
        }
        if signIn != nil {
            source = .signIn
        } else if let first = tokens.first {
            source = first.setting
            token = first.text
        } else if hasCertificate {
            source = .certificateFlag
        } else if choice.destination.entry != nil {
            source = .savedCertificate
        } else if let entry = choice.repeatedEntry, entry.token != nil {
            source = entry.variable
            token = entry.token
        }
        if let path: String = choice.destination.socketPath, files.isAdministrator(path) { source = .socketUser }
        ignored = ignoredTokens(tokens, choice) + ignoredCertificate(choice) + ignoredSignIn(choice, files)
    }

    /// The tokens that may be sent to the destination, in order of precedence.
    private static func tokens(for choice: ConnectionChoice) -> [(setting: ConnectionSetting, text: String)] {
        var tokens: [(ConnectionSetting, String?)] = [(.tokenFlag, choice.settings[.tokenFlag])]
        let variable: String? = choice.settings[.tokenVariable]
        switch choice.destination {
        case .remote(let entry): tokens.append((.savedToken, entry.token))
        case .address: tokens.append((.tokenVariable, variable))
        case .apiInfo(let first, _): tokens += [(.tokenVariable, variable), (choice.source, first.token)]
        }
        return tokens.compactMap { setting, text in text.map { (setting, $0) } }
    }

    /// A saved token is a default, so it is not listed.
    private func ignoredTokens(_ tokens: [(setting: ConnectionSetting, text: String)], _ choice: ConnectionChoice)
        -> [IgnoredSetting]
    {
        guard let source else { return [] }
        var given: [(setting: ConnectionSetting, text: String)] = tokens.filter { $0.setting != .savedToken }
        if choice.destination.entry != nil, let text: String = choice.settings[.tokenVariable] {
            given.append((.tokenVariable, text))
        }
        return given.filter { source == .socketUser || $0.text != token }
            .map { IgnoredSetting(setting: $0.setting, winner: source) }
    }

    private func ignoredCertificate(_ choice: ConnectionChoice) -> [IgnoredSetting] {
        guard choice.settings[.certificateFlag] != nil else { return [] }
        if choice.destination.socketPath != nil {
            return [IgnoredSetting(setting: .certificateFlag, winner: choice.source)]
        }
        // A token that is bound to a certificate needs both (RFC 8705).
        guard let source, let token, TokenArgument.claims(token)?["cnf"] == nil else { return [] }
        return [IgnoredSetting(setting: .certificateFlag, winner: source)]
    }

    /// A sign-in is a default, so it is listed only if no flag overrides it.
    private func ignoredSignIn(_ choice: ConnectionChoice, _ files: ConnectionFiles) -> [IgnoredSetting] {
        guard let source, [.tokenVariable, .apiInfoVariable, .forestVariable, .socketUser].contains(source),
            (try? files.signIn(choice.destination)) != nil
        else { return [] }
        return [IgnoredSetting(setting: .signIn, winner: source)]
    }
}
