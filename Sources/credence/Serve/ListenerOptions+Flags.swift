import API
import Commands
import EventLoop
import HTTP

extension ListenerOptions {
    init(_ flags: Serve, _ sources: OptionSources) throws(CommandFailure) {
        self.init()
        let networks = try Self.networks(try sources.values("trusted-proxy", flags.trustedProxy))
        let method = try Self.method(named: try sources.value("client-address-from", flags.clientAddressFrom))
        // The PROXY protocol is the default method, so it is also valid without any trusted proxy.
        guard method == .proxyProtocol || !networks.isEmpty else {
            throw .usage("--client-address-from requires --trusted-proxy with the addresses of your load balancers")
        }
        trustedProxies = TrustedProxies(networks: networks, method: method)
        switch try sources.value("tls-min-version", flags.tlsMinVersion) {
        case nil, "1.3": allowsTLS12 = false
        case "1.2": allowsTLS12 = true
        default: throw .usage("--tls-min-version must be 1.2 or 1.3")
        }
    }

    private static func method(named name: String?) throws(CommandFailure) -> TrustedProxies.Method {
        guard let name else { return .proxyProtocol }
        guard let method = TrustedProxies.Method(rawValue: name.lowercased()) else {
            throw .usage("--client-address-from must be proxy-protocol or x-forwarded-for")
        }
        return method
    }

    private static func networks(_ values: [String]) throws(CommandFailure) -> [IPNetwork] {
        let texts = values.flatMap { $0.split { $0 == "," || $0.isWhitespace } }.map(String.init)
        guard texts.count <= TrustedProxies.networksMax else {
            throw .usage("--trusted-proxy: pass at most \(TrustedProxies.networksMax) addresses or ranges")
        }
        return try texts.map { (text) throws(CommandFailure) in
            guard let network = IPNetwork(text) else {
                throw .usage(
                    "--trusted-proxy \(Table.printable(text)): expected an IP address or a CIDR range, such as 10.0.0.0/24"
                )
            }
            return network
        }
    }
}
