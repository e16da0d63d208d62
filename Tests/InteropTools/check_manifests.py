"""Validates manifests against the Kubernetes schemas, rejecting unknown fields. Prints the version and the number of manifests."""
import sys

import kubernetes_validate
import yaml

version = kubernetes_validate.latest_version()
manifests = [manifest for file in sys.argv[1:] for manifest in yaml.safe_load_all(open(file))]
for manifest in manifests:
    kubernetes_validate.validate(manifest, version, strict=True)
print(version, len(manifests))
