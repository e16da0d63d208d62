// Describes a revocation.

import { capitalize, humanize } from './text.js';

const kindLabels = { everything: 'All tokens', key: 'Signing key', descendants: 'Everything issued by' };

export const revocationKind = item => (item.keeps_api_keys ? 'All JWTs' : kindLabels[item.kind] ?? capitalize(humanize(item.kind)));
export const revokedId = item => item.token_id ?? item.certificate ?? item.key_id ?? item.session;
