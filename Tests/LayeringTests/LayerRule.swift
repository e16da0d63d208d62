import Testing

/// What one layer may know of the others.
struct LayerRule: Sendable, CustomTestStringConvertible {
    let name: String
    let mayImport: Set<String>
    let mayImportC: Bool

    var testDescription: String { name }

    init(_ name: String, imports: Set<String> = [], c: Bool = false) {
        self.name = name
        mayImport = imports
        mayImportC = c
    }

    /// The lowest first. A layer that is missing from `imports` is out of reach, even when it stands lower.
    static let bottomUp: [LayerRule] = [
        LayerRule("CUV"),
        LayerRule("COpenSSL"),
        LayerRule("CSodium"),
        LayerRule("CSQLite"),
        LayerRule("CYAML"),
        LayerRule("CLinux"),
        LayerRule("Notation"),
        LayerRule("YAMLSyntax", imports: ["CYAML"], c: true),
        LayerRule("Systemd", imports: ["CUV"], c: true),
        LayerRule("Instants"),
        LayerRule("EventLoop", imports: ["CUV", "Instants"], c: true),
        LayerRule("Crypto", imports: ["COpenSSL", "CSodium", "Notation"], c: true),
        LayerRule("TLS", imports: ["COpenSSL", "Crypto", "EventLoop", "Notation"], c: true),
        LayerRule("HTTP", imports: ["EventLoop", "TLS", "Crypto", "Notation"]),
        LayerRule("JOSE", imports: ["Crypto", "Notation"]),
        LayerRule("Intake", imports: ["JOSE", "Crypto", "Notation"]),
        LayerRule("Raft"),
        LayerRule("TrustStore", imports: ["JOSE", "Raft", "Notation"]),
        LayerRule("Tokens", imports: ["TrustStore", "Raft", "Intake", "JOSE", "Crypto", "Notation"]),
        LayerRule("Storage", imports: ["CSQLite", "Raft", "TrustStore", "JOSE", "Crypto", "EventLoop", "Notation"], c: true),
        LayerRule("MemberCore", imports: ["Raft", "TrustStore", "Tokens", "JOSE", "Instants", "Notation"]),
        LayerRule("Probing", imports: ["Intake", "JOSE", "HTTP", "TLS", "Crypto", "EventLoop"]),
        LayerRule("Cluster", imports: ["MemberCore", "Probing", "Raft", "TrustStore", "Tokens", "Intake", "JOSE", "Storage", "HTTP", "TLS", "Crypto", "EventLoop", "Notation"]),
        LayerRule("Console"),
        LayerRule("Bodies", imports: ["TrustStore", "Tokens", "Intake", "JOSE", "Crypto", "Notation"]),
        LayerRule("Health", imports: ["Bodies", "Tokens", "JOSE", "Crypto", "EventLoop", "Notation"]),
        LayerRule("SignIn", imports: ["Bodies", "JOSE", "HTTP", "TLS", "Crypto", "EventLoop", "Notation"]),
        LayerRule("Commands", imports: ["CLinux", "Bodies", "Health", "SignIn", "Probing", "TrustStore", "Tokens", "Intake", "JOSE", "HTTP", "TLS", "Crypto", "EventLoop", "Notation", "YAMLSyntax"]),
        LayerRule("API", imports: ["Bodies", "Health", "SignIn", "Console", "Cluster", "TrustStore", "Tokens", "Intake", "JOSE", "HTTP", "TLS", "Crypto", "EventLoop", "Raft", "Notation"]),
        LayerRule(
            "credence",
            imports: ["Commands", "Bodies", "API", "Console", "Cluster", "TrustStore", "Tokens", "Intake", "JOSE", "HTTP", "TLS", "Crypto", "EventLoop", "Notation", "YAMLSyntax", "Systemd"]),
        LayerRule("CredenceClient"),
        LayerRule("CredenceHummingbird", imports: ["CredenceClient"]),
    ]

    /// Asking for a passphrase without showing it is a matter of the terminal, which no layer below has a use for.
    /// `WordScan` calls `memchr` and `memcmp`.
    static let filesThatMayImportC: Set = [
        "Commands/Terminal.swift", "credence/InheritedState.swift", "Commands/Arguments/StreamArgument.swift", "Notation/WordScan.swift",
        "Commands/Renewal/StagedFile.swift", "Commands/Renewal/RenewalLock.swift", "Commands/ShellCommand.swift",
        "Commands/Renewal/FileLocation.swift", "Commands/Renewal/FileAccess.swift",
        "Commands/Arguments/InputPreview.swift",
    ]
}
