// Whether a client certificate renews itself or needs an administrator.

import { msUntil } from './text.js';
import { badge, expiryWarningMs } from './widgets.js';

/** @param {{ renewal_status?: string, ends_at?: string }} item an item of /expiries */
export function renewalBadge({ renewal_status: status, ends_at: end }) {
  if (status === 'conflict') return badge('bad', 'Key conflict');
  if (status === 'overdue') return badge('warn', 'Overdue');
  if (status === 'automatic') return badge('ok', 'Automatic');
  return badge(end && msUntil(end) < expiryWarningMs ? 'warn' : 'neutral', 'Manual');
}

const advice = {
  conflict: 'The previous certificate tried to renew with another key, so two parties may hold it. Revoke its access and issue a new one.',
  overdue: 'The client should have renewed by now. Check the timer that runs “credence trust renew” there.',
};

export const renewalAdvice = item => advice[item.renewal_status];

export const renewableField = value => ({
  name: 'renewable', label: 'Renewable', type: 'checkbox', value,
  hint: 'The client can get its next certificate without an administrator, until you revoke it. Only for certificates from the cluster CA.',
});
