"""Revokes a client at the real easy-rsa, cfssl and Vault. Their output reaches Credence unchanged."""

import json
import os
import secrets
import shutil
import subprocess
import urllib.request

from generated import Identity
from members import accepts, free_ports
from scenario import SECONDS_TO_WAIT, Scenario


class RealCA(Scenario):
    program: str

    def setUp(self) -> None:
        super().setUp()
        if not shutil.which(self.program):
            self.skipTest(f"a test of a real CA: {self.program} is not installed")
        self.environment = dict(os.environ)

    def call(self, *command: str, stdin: bytes = b"") -> bytes:
        done = subprocess.run(
            command, input=stdin, cwd=self.directory, env=self.environment, capture_output=True, timeout=SECONDS_TO_WAIT
        )
        self.assertEqual(done.returncode, 0, f"{command}: {done.stderr!r}")
        return done.stdout

    def start_server(self, port: int, *command: str) -> None:
        log = self.directory / "server.log"
        with log.open("wb") as output:
            process = subprocess.Popen(command, cwd=self.directory, env=self.environment, stdout=output, stderr=output)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)

        def is_listening() -> bool:
            self.assertIsNone(process.poll(), log.read_text())
            return accepts(port)

        self.wait_until(f"{self.program} listens", is_listening)


class EasyRSA(RealCA):
    program = "easyrsa"

    def easyrsa(self, *arguments: str) -> None:
        self.call("easyrsa", "--batch", *arguments)

    def build_ca(self) -> None:
        self.easyrsa("init-pki")
        self.easyrsa(f"--req-cn={self.unique('CA')}", "build-ca", "nopass")

    def issue(self, name: str) -> Identity:
        self.easyrsa("build-client-full", name, "nopass")
        # easy-rsa moves these files when it revokes the certificate.
        shutil.copy(self.directory / f"pki/issued/{name}.crt", self.directory)
        shutil.copy(self.directory / f"pki/private/{name}.key", self.directory)
        return Identity(self.directory / f"{name}.crt", self.directory / f"{name}.key")

    def crl(self) -> bytes:
        self.easyrsa("gen-crl")
        return (self.directory / "pki/crl.pem").read_bytes()

    def test_imported_crl_revokes(self) -> None:
        self.build_ca()
        laptop = self.issue("laptop")
        phone = self.issue("phone")
        self.trust(self.directory / "pki/ca.crt")
        self.import_crl(self.crl())
        self.expect_accepted(laptop, phone)

        self.easyrsa("revoke", "laptop")
        self.import_crl(self.crl())
        self.expect_revoked(laptop)
        self.expect_accepted(phone)
        self.expect_no_warning()

    def test_two_tiers_take_one_command(self) -> None:
        self.easyrsa("--pki-dir=root", "init-pki")
        self.easyrsa("--pki-dir=root", f"--req-cn={self.unique('Root')}", "build-ca", "nopass")
        self.easyrsa("init-pki")
        self.easyrsa(f"--req-cn={self.unique('Issuing')}", "build-ca", "nopass", "subca")
        self.easyrsa("--pki-dir=root", "import-req", "pki/reqs/ca.req", "issuing")
        self.easyrsa("--pki-dir=root", "sign-req", "ca", "issuing")
        shutil.copy(self.directory / "root/issued/issuing.crt", self.directory / "pki/ca.crt")
        laptop = self.issue("laptop")
        phone = self.issue("phone")
        self.easyrsa("revoke", "laptop")
        self.easyrsa("--pki-dir=root", "gen-crl")
        self.call("openssl", "crl2pkcs7", "-nocrl", "-certfile=pki/ca.crt", "-certfile=root/ca.crt", "-out=chain.p7b")

        lists = (self.directory / "root/crl.pem", self.write("issuing.crl", self.crl()))
        for _ in range(2):
            self.trust(self.directory / "chain.p7b", "--crl", lists[0], "--crl", lists[1])
        self.expect_revoked(laptop)
        self.expect_accepted(phone)

        self.easyrsa("revoke", "phone")
        self.write("issuing.crl", self.crl())
        self.authority("import-crl", *lists)
        self.expect_revoked(laptop, phone)
        self.expect_no_warning()

    def test_restored_ca_revives_no_client(self) -> None:
        self.build_ca()
        laptop = self.issue("laptop")
        phone = self.issue("phone")
        tablet = self.issue("tablet")
        shutil.copytree(self.directory / "pki", self.directory / "backup")
        self.easyrsa("revoke", "laptop")
        web = self.web_server()
        self.trust(self.directory / "pki/ca.crt", "--crl-url", web.publish("/crl.pem", self.crl()))

        shutil.copytree(self.directory / "backup", self.directory / "pki", dirs_exist_ok=True)
        self.easyrsa("revoke", "phone")
        web.publish("/crl.pem", self.crl())
        self.fetch_crl()
        self.expect_revoked(laptop, phone)
        self.expect_accepted(tablet)
        self.expect_no_warning()

    def test_renewal_with_the_same_key_prints_no_warning(self) -> None:
        self.build_ca()
        laptop = self.issue("laptop")
        phone = self.issue("phone")
        self.easyrsa("revoke", "laptop")
        self.trust(self.directory / "pki/ca.crt", "--crl", self.write("first.crl", self.crl()))
        old = self.record()["fingerprint"]
        # This keeps the serial number, which the clients of easy-rsa name.
        self.call("openssl", "x509", "-in=pki/ca.crt", "-key=pki/private/ca.key", "-days=5000", "-out=new.crt")
        shutil.copy(self.directory / "new.crt", self.directory / "pki/ca.crt")
        self.trust(self.directory / "pki/ca.crt")
        self.authority("remove", old)
        self.import_crl(self.crl())
        self.expect_accepted(phone, self.issue("tablet"))
        self.expect_revoked(laptop)
        self.expect_no_warning()

    def test_renewal_with_a_new_key_prints_no_warning(self) -> None:
        self.build_ca()
        laptop = self.issue("laptop")
        old = ("--name", "old", "--restricted", "--crl", self.write("old.crl", self.crl()))
        self.authority("add", self.directory / "pki/ca.crt", *old)

        shutil.rmtree(self.directory / "pki")
        self.build_ca()
        phone = self.issue("phone")
        tablet = self.issue("tablet")
        self.trust(self.directory / "pki/ca.crt", "--crl", self.write("new.crl", self.crl()))
        self.easyrsa("revoke", "tablet")
        self.authority("import-crl", self.write("new.crl", self.crl()), self.directory / "old.crl")
        self.expect_accepted(laptop, phone)
        self.expect_revoked(tablet)
        self.expect_no_warning()

        self.assertIn("its clients are rejected", self.authority("remove", "old"))
        self.expect_revoked(laptop)
        self.expect_accepted(phone)
        self.expect_no_warning()

    def test_renewal_names_the_clients_that_need_the_old_certificate(self) -> None:
        self.build_ca()
        laptop = self.issue("laptop")
        self.trust(self.directory / "pki/ca.crt", "--crl", self.write("first.crl", self.crl()))
        renewal = ("-key=pki/private/ca.key", f"-subj=/CN={self.unique('CA')}", "-days=5000", "-out=new.crt")
        self.call("openssl", "req", "-x509", *renewal, "-addext=keyUsage=keyCertSign,cRLSign")
        self.assertIn("name its serial number", self.authority("add", self.directory / "new.crt", "--restricted"))
        self.expect_accepted(laptop)
        self.expect_no_warning()
        self.assertIn("are rejected", self.authority("remove", self.name))
        self.assertEqual(self.connect(self.cluster.leader, laptop), 403)


class CFSSL(RealCA):
    program = "cfssl"
    SIGNER = ("-ca=ca.pem", "-ca-key=ca-key.pem")

    def setUp(self) -> None:
        super().setUp()
        self.ca = self.generate("ca", "-initca")
        self.laptop = self.generate("laptop", *self.SIGNER)
        self.phone = self.generate("phone", *self.SIGNER)

    def generate(self, name: str, *options: str) -> Identity:
        request = json.loads(self.call("cfssl", "print-defaults", "csr"))
        request["CN"] = self.unique(name)
        output = self.call("cfssl", "gencert", *options, "-", stdin=json.dumps(request).encode())
        self.call("cfssljson", "-bare", name, stdin=output)
        return Identity(self.directory / f"{name}.pem", self.directory / f"{name}-key.pem")

    def crl_from_command(self, *revoked: Identity) -> bytes:
        serials = "".join(f"{client.serial}\n" for client in revoked)
        return self.call("cfssl", "gencrl", "-", "ca.pem", "ca-key.pem", stdin=serials.encode())

    def crl_from_api(self, port: int, *revoked: Identity) -> bytes:
        """Debian's version has no `GET crl`, so Credence cannot fetch from it directly."""
        request = {
            "certificate": self.ca.certificate.read_text(),
            "issuingKey": self.ca.key.read_text(),
            "serialNumber": [str(client.serial) for client in revoked],
        }
        url = f"http://127.0.0.1:{port}/api/v1/cfssl/gencrl"
        with urllib.request.urlopen(url, json.dumps(request).encode(), SECONDS_TO_WAIT) as response:
            return response.read()

    def test_bare_base64_is_fetched_and_imported(self) -> None:
        self.trust(self.ca.certificate, "--crl-url", self.web_server().publish("/crl", self.crl_from_command()))
        self.expect_accepted(self.laptop, self.phone)

        self.import_crl(self.crl_from_command(self.laptop))
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)
        self.expect_no_warning()

    def test_api_response_is_imported_and_fetched(self) -> None:
        [port] = free_ports(1)
        self.start_server(port, "cfssl", "serve", "-address=127.0.0.1", f"-port={port}", *self.SIGNER)
        self.trust(self.ca.certificate)
        self.import_crl(self.crl_from_api(port))
        self.expect_accepted(self.laptop, self.phone)

        response = self.crl_from_api(port, self.laptop)
        self.edit("--crl-url", self.web_server().publish("/crl", response, {"Content-Type": "application/json"}))
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)
        self.expect_no_warning()


class Vault(RealCA):
    program = "vault"

    def setUp(self) -> None:
        super().setUp()
        self.start_vault()
        self.call("vault", "secrets", "enable", "pki")
        root = self.vault_write("pki/root/generate/internal", f"common_name={self.unique('Vault CA')}")
        self.ca_file = self.write("ca.crt", root["certificate"].encode())
        self.vault_write("pki/roles/client", "allow_any_name=true")
        self.laptop = self.issue("laptop")
        self.phone = self.issue("phone")

    def start_vault(self) -> None:
        # Vault also listens on the next port.
        ports = free_ports(200)
        port = next(port for port in ports if port + 1 in ports)
        token = secrets.token_hex()
        self.crl_url = f"https://127.0.0.1:{port}/v1/pki/crl"
        self.server_ca = self.directory / "vault-ca.pem"
        self.environment |= {
            "VAULT_DEV_LISTEN_ADDRESS": f"127.0.0.1:{port}",
            "VAULT_DEV_ROOT_TOKEN_ID": token,
            "VAULT_ADDR": f"https://127.0.0.1:{port}",
            "VAULT_TOKEN": token,
        }
        self.start_server(port, "vault", "server", "-dev-tls", "-dev-tls-cert-dir=.", "-dev-no-store-token")
        self.environment["VAULT_CACERT"] = str(self.server_ca)
        self.wait_until("Vault is unsealed", lambda: "Root Token:" in (self.directory / "server.log").read_text())

    def vault_write(self, path: str, *fields: str) -> dict[str, str]:
        return json.loads(self.call("vault", "write", "-format=json", path, *fields))["data"]

    def issue(self, name: str) -> Identity:
        issued = self.vault_write("pki/issue/client", f"common_name={name}", "ttl=24h")
        certificate = self.write(f"{name}.crt", issued["certificate"].encode())
        return Identity(certificate, self.write(f"{name}.key", issued["private_key"].encode()))

    def test_scheduled_fetch_over_tls_revokes(self) -> None:
        self.trust(self.ca_file, "--crl-url", self.crl_url, "--crl-ca", self.server_ca, "--crl-refresh", "10s")
        self.expect_accepted(self.laptop, self.phone)
        self.expect_status("current")

        self.vault_write("pki/revoke", "certificate=@laptop.crt")
        self.wait_for_revocation(self.laptop)
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)
        self.expect_no_warning()

    def test_delta_revokes_with_automatic_rebuilds(self) -> None:
        self.vault_write("pki/config/crl", "auto_rebuild=true", "enable_delta=true", "delta_rebuild_interval=1m")
        self.vault_write("pki/config/urls", f"delta_crl_distribution_points={self.crl_url}/delta")
        self.call("vault", "read", "pki/crl/rotate")
        self.trust(self.ca_file, "--crl-url", self.crl_url, "--crl-ca", self.server_ca)
        self.expect_accepted(self.laptop, self.phone)

        self.vault_write("pki/revoke", "certificate=@laptop.crt")
        self.call("vault", "read", "pki/crl/rotate-delta")
        self.fetch_crl()
        self.expect_revoked(self.laptop)
        self.expect_accepted(self.phone)
        self.expect_no_warning()
        self.expect_status("current")
        self.assertIsNotNone(self.record()["crl"]["delta"])
