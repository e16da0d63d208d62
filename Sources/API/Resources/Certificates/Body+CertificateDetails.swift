import Bodies
import Crypto

extension Body<CertificateDetailFields> {
    init(describing certificate: Certificate) {
        self.init {
            $0.subject = certificate.subjectText
            $0.issuer = certificate.issuerText
            $0.serial = certificate.serialText
            $0.notBefore = certificate.notBeforeAt
        }
    }
}
