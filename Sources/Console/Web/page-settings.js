// The cluster settings. Their names, types and descriptions all come from the member, so a new setting needs no change here.

import { editSetting } from './actions-settings.js';
import { get } from './api.js';
import { changeButton } from './dialog.js';
import { h } from './dom.js';
import { table } from './listing.js';
import { duration } from './text.js';
import { send } from './transport.js';
import { pageHeader, panel } from './widgets.js';

/** @param {import('./router.js').View} view */
export default async view => {
  const [values, schemas] = await Promise.all([get('/cluster/settings'), view.state.schemas ?? readSchemas()]);
  view.state.schemas = schemas;
  const settings = Object.entries(values).map(([name, value]) => ({
    name, value,
    type: [schemas?.[name]?.type].flat()[0] ?? (typeof value === 'number' ? 'integer' : typeof value),
    description: schemas?.[name]?.description ?? '',
  }));
  return [
    pageHeader(view.title, ['These settings apply to the whole cluster. To configure one member, use the options of ', h('code', 'credence serve'), '.']),
    panel(null, null, table(settings, setting => setting.name, {
      Setting: setting => [h('code', setting.name), h('p.description', setting.description)],
      Value: setting => [h('code.tag', String(setting.value)), ' ', readableDuration(setting)],
      Actions: setting => changeButton('Edit', () => editSetting(setting), 'small'),
    })),
  ];
};

/** The page still works without descriptions, for example if a proxy does not forward the OpenAPI document. */
const readSchemas = () => send('../openapi.json')
  .then(openApi => openApi.paths['/1.0/cluster/settings'].patch.requestBody.content['application/json'].schema.properties)
  .catch(() => null);

function readableDuration({ name, value }) {
  const unitMs = { seconds: 1000, milliseconds: 1 }[/_(seconds|milliseconds)(_|$)/.exec(name)?.[1]];
  return Boolean(unitMs && value) && h('span.muted.unbroken', `(${duration(value * unitMs)})`);
}
