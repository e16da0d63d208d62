apiVersion: v2
name: credence
description: A clustered store for issuing, verifying and revoking JWTs
type: application
version: 0.7.0
appVersion: 0.7.0
