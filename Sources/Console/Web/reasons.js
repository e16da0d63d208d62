// Plain descriptions of the reason codes for a rejected token.

import { humanize } from './text.js';

const descriptions = {
  malformed: 'not a well-formed JWT',
  unsupported_algorithm: 'unsupported algorithm',
  unknown_key: 'unknown signing key',
  key_retired: 'signing key retired',
  algorithm_mismatch: 'algorithm does not match the key',
  bad_signature: 'invalid signature',
  expired: 'token expired',
  not_yet_valid: 'token not valid yet',
  missing_claim: 'required claim missing',
  unknown_certificate: 'unknown certificate',
  unknown_client: 'unknown client',
  certificate_expired: 'certificate expired',
  certificate_revoked: 'certificate revoked',
  crl_overdue: 'CRL overdue',
  token_revoked: 'token revoked',
  subject_revoked: 'subject revoked',
  subject_suspended: 'subject suspended',
  key_disabled: 'key disabled',
  role_changed: 'issuing role narrowed or removed',
  client_changed: 'fixed claims of the client changed',
  issuer_mismatch: 'wrong issuer',
  audience_mismatch: 'wrong audience',
  insufficient_scope: 'required scope missing',
  project_mismatch: 'required project missing',
  no_rule_met: 'no issuer rule matches',
  certificate_binding_mismatch: 'bound to a different certificate',
  member_stale: 'member is not up to date',
  clock_unsure: 'member does not know the time',
};

export const describeReason = code => descriptions[code] ?? humanize(code);
