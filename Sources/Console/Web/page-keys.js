// The keys that sign and verify tokens.

import { revokeAccess } from './actions-access.js';
import { deleteKey, importKey, retireKey, rotateKey, setDefaultAlgorithm } from './actions-keys.js';
import { get, readExpiries } from './api.js';
import { changeButton } from './dialog.js';
import { h, link } from './dom.js';
import { table } from './listing.js';
import { address } from './routes.js';
import { capitalize, relative } from './text.js';
import { badge, detailsHeader, empty, facts, none, pageHeader, panel, pemPanel, timestamp } from './widgets.js';

const idLengthShown = 16;
const states = {
  pending: { tone: 'warn', use: 'Published, not signing yet' },
  active: { tone: 'ok', use: 'Signs and verifies' },
  retiring: { tone: 'neutral', use: 'Verifies only' },
  imported: { tone: 'neutral', use: 'Verifies only' },
  retired: { tone: 'neutral', use: 'Its tokens are rejected' },
};
/** The API lists the secret that the cluster generates for itself among the imported keys. */
const ownSecret = { tone: 'ok', label: 'Active', use: 'Signs and verifies the tokens of “auth create-token”' };
const isOwnSecret = key => key.origin === 'cluster';
const stateOf = key => (isOwnSecret(key) ? ownSecret : { tone: 'neutral', label: capitalize(key.state), ...states[key.state] });
const useOf = key => (key.admin && key.state === 'imported' && !isOwnSecret(key) ? 'Verifies, and administers the cluster' : stateOf(key).use);

/** @param {import('./router.js').View} view */
export default async view => {
  const keys = await get('/keys');
  return view.id ? details(view, keys.find(key => key.id === view.id)) : all(view, keys);
};

const label = key => key.name ?? (key.id.length > idLengthShown ? `${key.id.slice(0, idLengthShown)}…` : key.id);
const status = key => h('span.tags', badge(stateOf(key).tone, stateOf(key).label), key.default && badge('accent', 'Default'));

/** @param {object[]} expiries they have the date of an active key's automatic rotation */
function nextStep(key, expiries) {
  if (key.state === 'pending' && key.activate_after) return `Activates ${relative(key.activate_after)}`;
  if (key.state === 'retiring' && key.retire_after) return `Retires ${relative(key.retire_after)}`;
  const rotation = expiries.find(item => item.id === key.id && item.renews && item.ends_at);
  return rotation ? `Rotates ${relative(rotation.ends_at)}` : none();
}

async function all(view, keys) {
  const expiries = await readExpiries({ kind: 'key' });
  return [
    pageHeader(view.title, 'The keys that sign and verify tokens. Their public keys are published as a JWKS.',
      changeButton('Set default algorithm', setDefaultAlgorithm), changeButton('Import key', importKey),
      changeButton('Rotate key', () => rotateKey(keys.find(key => key.default)?.algorithm), 'primary')),
    panel(null, null, table(keys, key => key.id, {
      Key: key => link(address('keys', key.id), key.name ?? h('code', label(key))),
      Algorithm: key => key.algorithm,
      State: status,
      Use: useOf,
      Created: key => timestamp(key.created_at),
      Scheduled: key => nextStep(key, expiries.items),
    }, 'There are no keys.')),
  ];
}

function details(view, key) {
  if (!key) return [detailsHeader(view, 'Key not found'), panel(null, null, empty(`There is no key with the ID ${view.id}.`))];
  return [
    detailsHeader(view, label(key), status(key),
      ['pending', 'active', 'retiring'].includes(key.state) && changeButton('Retire', () => retireKey(key)),
      key.state !== 'retired' && changeButton('Revoke key', () => revokeAccess(key.id, 'key'), 'danger'),
      changeButton('Delete', () => deleteKey(key), 'danger')),
    panel(null, null, facts({
      'Key ID': h('code', key.id),
      Algorithm: key.algorithm,
      Use: useOf(key),
      'Imported from': key.origin && !isOwnSecret(key) && capitalize(key.origin),
      Created: timestamp(key.created_at),
      'Activates after': key.state === 'pending' && timestamp(key.activate_after),
      Activated: timestamp(key.activated_at),
      'Stopped signing': timestamp(key.retiring_at),
      'Verifies until': timestamp(key.retired_at ?? key.retire_after),
    })),
    pemPanel('Public key', key.public_key),
  ];
}
