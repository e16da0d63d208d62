"""Validates a CycloneDX file, and checks that it describes the binary and lists exactly the named components.

    check_sbom.py SBOM BINARY COMPONENT...
"""

import hashlib
import json
import sys
from pathlib import Path

from cyclonedx.schema import SchemaVersion
from cyclonedx.validation.json import JsonStrictValidator
from packageurl import PackageURL


def main() -> None:
    path, binary, *expected = sys.argv[1:]
    text = Path(path).read_text(encoding="utf-8")
    if error := JsonStrictValidator(SchemaVersion.V1_6).validate_str(text):
        sys.exit(f"{path} is not valid CycloneDX: {error}")
    document = json.loads(text)
    digest = hashlib.sha256(Path(binary).read_bytes()).hexdigest()
    if document["metadata"]["component"]["hashes"] != [{"alg": "SHA-256", "content": digest}]:
        sys.exit(f"{path} does not describe {binary}")
    for component in document["components"]:
        url = PackageURL.from_string(component["purl"])
        if (url.name, url.version) != (component["name"], component["version"]):
            sys.exit(f"{component['purl']} is not the package URL of {component['name']} {component['version']}")
    names = sorted(component["name"] for component in document["components"])
    if names != sorted(expected):
        sys.exit(f"{path} lists {names} instead of {sorted(expected)}")
    print(f"ok: {path} is valid, and lists {len(names)} components")


main()
