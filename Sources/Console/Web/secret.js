// Shows a newly created secret.

import { presentResult } from './dialog.js';
import { h } from './dom.js';
import { copyButton } from './widgets.js';

export function presentSecret(title, secret, ...details) {
  presentResult(title,
    h('p', 'Copy it now. The console does not show it again.'),
    h('div.copyable', h('code.secret', secret), copyButton(secret)), details);
}
