// Links to subjects and tokens. A user who cannot open the page gets plain text.

import { h } from './dom.js';
import { address, canOpen } from './routes.js';
import { itemLink } from './widgets.js';

export const subjectLink = subject => subject && itemLink(canOpen('subjects') && address('subjects', subject), subject);
export const tokenLink = (id, name) => itemLink(canOpen('tokens') && address('tokens', id), name || h('code', id));
