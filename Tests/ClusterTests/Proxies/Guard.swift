/// A way to guard pages with tokens, shown by an example under `cluster/proxies`.
enum Guard: String, Sendable, CaseIterable {
    case nginx = "nginx.conf"
    case nginxTLS = "nginx-tls.conf"
    case haproxy = "haproxy.cfg"
    case haproxyJWT = "haproxy-jwt.cfg"
    case caddy = "Caddyfile"
    case traefik = "traefik-routes.yaml"
    case envoy = "envoy.yaml"
    case apache = "apache.conf"
    case apacheJWKS = "apache-jwks.conf"

    var program: String {
        switch self {
        case .nginx, .nginxTLS: "nginx"
        case .haproxy, .haproxyJWT: "haproxy"
        case .caddy: "caddy"
        case .traefik: "traefik"
        case .envoy: "envoy"
        case .apache, .apacheJWKS: "apache2"
        }
    }

    /// Those whose programs this machine has.
    /// Envoy has a test of its own, because it rejects the HTTP/1.0 and upgrade requests that these must serve.
    static let installed = allCases.filter { $0 != .envoy }.filter { kind in
        kind.program == "apache2" ? GuardProgram.hasApacheModule : GuardProgram.path(kind.program) != nil
    }

    /// Whether a member is asked about each request. One that is not cannot know what was revoked.
    var asks: Bool {
        switch self {
        case .nginx, .nginxTLS, .haproxy, .caddy, .traefik, .envoy, .apache: true
        case .haproxyJWT, .apacheJWKS: false
        }
    }

    /// What it says when no member vouches. Apache's module takes every failure for a bad token.
    var statusWhenNobodyVouches: Int { self == .apache ? 401 : 503 }

    func arguments(port: Int, loopback: Int = 0) -> (_ folder: String, _ file: String) -> [String] {
        switch program {
        case "nginx": { ["-e", "stderr", "-p", $0, "-c", $1] }
        case "caddy": { ["run", "--adapter", "caddyfile", "--config", $1] }
        case "traefik": { ["--global.checkNewVersion=false", "--entryPoints.web.address=127.0.0.1:\(port)", "--entryPoints.web.asDefault",
            "--entryPoints.member.address=127.0.0.2:\(loopback)", "--providers.file.filename=\($1)"] }
        case "envoy": { ["--disable-hot-restart", "--concurrency", "1", "--config-path", $1] }
        case "haproxy": { ["-db", "-C", $0, "-f", $1] }
        default: { ["-D", "FOREGROUND", "-d", $0, "-f", $1] }
        }
    }
}
