package import TrustStore

extension RequestID {
    /// A fresh id for a change that no client named.
    package static func random() -> RequestID {
        // From the kernel, which is asked sooner than OpenSSL has made its generator ready.
        RequestID(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max))
    }
}
