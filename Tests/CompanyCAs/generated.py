"""Generates certificates and CRLs for the CAs that the tests cannot run."""

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from ipaddress import ip_address
from pathlib import Path
from tempfile import mkdtemp

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

REVOKED = x509.ReasonFlags.key_compromise
SUPERSEDED = x509.ReasonFlags.superseded
ON_HOLD = x509.ReasonFlags.certificate_hold
RELEASED = x509.ReasonFlags.remove_from_crl
LOOPBACK = x509.IPAddress(ip_address("127.0.0.1"))
CRITICAL = (x509.BasicConstraints, x509.KeyUsage, x509.DeltaCRLIndicator, x509.IssuingDistributionPoint)
CA_KEY_USAGE = x509.KeyUsage(
    digital_signature=True,
    content_commitment=False,
    key_encipherment=False,
    data_encipherment=False,
    key_agreement=False,
    key_cert_sign=True,
    crl_sign=True,
    encipher_only=False,
    decipher_only=False,
)


@dataclass(frozen=True)
class Identity:
    certificate: Path
    key: Path

    @property
    def serial(self) -> int:
        return x509.load_pem_x509_certificate(self.certificate.read_bytes()).serial_number


Entries = dict[Identity, x509.ReasonFlags]


class GeneratedCA:
    def __init__(self, directory: Path, name: str, parent: "GeneratedCA | None" = None, parent_crl: str = "") -> None:
        self.directory = directory
        self.name = name
        self.parent = parent or self
        self.subject = common_name(name)
        self.key = ec.generate_private_key(ec.SECP256R1())
        self.key_identifier = x509.AuthorityKeyIdentifier.from_issuer_public_key(self.key.public_key())
        self.extensions: list[x509.ExtensionType] = [x509.BasicConstraints(ca=True, path_length=None), CA_KEY_USAGE]
        if parent_crl:
            self.extensions.append(x509.CRLDistributionPoints(distribution_points(parent_crl)))
        self.file = self.parent._certify(name, self.key, *self.extensions)
        self.identity = Identity(self.file, self._save(name, self.key))

    def renewed(self) -> Path:
        """Returns a certificate for the same name and key that expires later."""
        return self.parent._certify(self.name, self.key, *self.extensions, is_renewal=True)

    def rekeyed(self) -> "GeneratedCA":
        """Returns a root with the same name and a new key."""
        return GeneratedCA(Path(mkdtemp(dir=self.directory)), self.name)

    def client(self, name: str, *extensions: x509.ExtensionType) -> Identity:
        return self._issue(name, x509.ExtendedKeyUsage([ExtendedKeyUsageOID.CLIENT_AUTH]), *extensions)

    def server(self, host: x509.GeneralName = LOOPBACK) -> Identity:
        purpose = x509.ExtendedKeyUsage([ExtendedKeyUsageOID.SERVER_AUTH])
        return self._issue("server", purpose, x509.SubjectAlternativeName([host]))

    def crl(
        self,
        number: int,
        entries: Entries,
        *extensions: x509.ExtensionType,
        lifetime: timedelta = timedelta(days=7),
        age: timedelta = timedelta(0),
    ) -> bytes:
        """Returns a CRL as DER."""
        now = datetime.now(UTC) - age
        builder = x509.CertificateRevocationListBuilder().issuer_name(self.subject)
        builder = builder.last_update(now).next_update(now + lifetime)
        for extension in (x509.CRLNumber(number), self.key_identifier, *extensions):
            builder = builder.add_extension(extension, critical=isinstance(extension, CRITICAL))
        for client, reason in entries.items():
            entry = x509.RevokedCertificateBuilder().serial_number(client.serial).revocation_date(now)
            entry = entry.add_extension(x509.CRLReason(reason), critical=False)
            builder = builder.add_revoked_certificate(entry.build())
        return builder.sign(self.key, SHA256()).public_bytes(Encoding.DER)

    def _issue(self, name: str, *extensions: x509.ExtensionType) -> Identity:
        key = ec.generate_private_key(ec.SECP256R1())
        return Identity(self._certify(name, key, self.key_identifier, *extensions), self._save(name, key))

    def _save(self, name: str, key: ec.EllipticCurvePrivateKey) -> Path:
        file = self.directory / f"{name}.key"
        file.write_bytes(key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
        return file

    def _certify(
        self, name: str, key: ec.EllipticCurvePrivateKey, *extensions: x509.ExtensionType, is_renewal: bool = False
    ) -> Path:
        now = datetime.now(UTC)
        builder = x509.CertificateBuilder().issuer_name(self.subject).subject_name(common_name(name))
        builder = builder.public_key(key.public_key()).serial_number(x509.random_serial_number())
        lifetime = timedelta(days=730 if is_renewal else 365)
        builder = builder.not_valid_before(now - timedelta(hours=1)).not_valid_after(now + lifetime)
        for extension in (x509.SubjectKeyIdentifier.from_public_key(key.public_key()), *extensions):
            builder = builder.add_extension(extension, critical=isinstance(extension, CRITICAL))
        file = self.directory / (f"{name}-renewed.crt" if is_renewal else f"{name}.crt")
        file.write_bytes(builder.sign(self.key, SHA256()).public_bytes(Encoding.PEM))
        return file


def common_name(name: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)])


def distribution_points(*urls: str) -> list[x509.DistributionPoint]:
    """Returns one distribution point with alternative URLs."""
    names = [x509.UniformResourceIdentifier(url) for url in urls]
    return [x509.DistributionPoint(names, relative_name=None, reasons=None, crl_issuer=None)]


def issuing_point(url: str, *, only_clients: bool = False, indirect: bool = False) -> x509.IssuingDistributionPoint:
    return x509.IssuingDistributionPoint(
        full_name=[x509.UniformResourceIdentifier(url)],
        relative_name=None,
        only_contains_user_certs=only_clients,
        only_contains_ca_certs=False,
        only_some_reasons=None,
        indirect_crl=indirect,
        only_contains_attribute_certs=False,
    )


def only_cas() -> x509.IssuingDistributionPoint:
    return x509.IssuingDistributionPoint(None, None, False, True, None, False, False)


def as_pem(crl: bytes) -> bytes:
    return x509.load_der_x509_crl(crl).public_bytes(Encoding.PEM)
