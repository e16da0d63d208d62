apiVersion: v2
name: credence
description: A clustered auth store that verifies and revokes client certificates, JWTs and API keys
type: application
version: 0.8.0
appVersion: 0.8.0
