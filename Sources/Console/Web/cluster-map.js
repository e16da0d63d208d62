// The members as a picture: how fresh each one's proof is, who leads, and who hears whom.

import { h, s } from './dom.js';
import { many, span } from './text.js';

const drawnMax = 9;

export function clusterMap(members, bound) {
  const shown = members.length > drawnMax ? members.filter(one => one.role === 'voter') : members;
  const rest = members.length - shown.length;
  const places = layout(shown.length);
  const size = shown.length > 5 ? 0.7 : 1;
  const height = Math.max(...places.map(([, y]) => y)) + 66;
  const lines = shown.flatMap((a, i) => shown.slice(i + 1).map((b, j) => line(places[i], places[i + 1 + j], contact(a, b), 40 * size)));
  return h('figure',
    s('svg', { viewBox: `0 0 300 ${height}`, role: 'img', 'aria-label': shown.map(sentence).join(' ') }, lines,
      shown.map((one, i) => node(one, places[i], bound, size, places[i][1] > 110))),
    h('figcaption.small.muted', `The ring is the age of the proof: full when fresh, empty at ${span(bound)}. Then the member refuses. Dashed lines: they do not hear each other.`,
      rest > 0 && ` And ${many(rest, 'replica')}.`));
}

function layout(count) {
  if (count <= 3) return [[[150, 84]], [[68, 84], [232, 84]], [[68, 72], [232, 72], [150, 184]]][count - 1] ?? [];
  return Array.from({ length: count }, (_, i) => {
    const angle = ((i + 0.5) / count) * 2 * Math.PI - Math.PI / 2;
    return [150 + 104 * Math.sin(angle + Math.PI / 2), 168 - 104 * Math.cos(angle + Math.PI / 2)];
  });
}

/** Replicas keep to the voters. */
export const areNeighbours = (a, b) => a !== b && (a.role === 'voter' || b.role === 'voter');

/** True when each hears the other, false when one does not, null when neither has said or would. */
function contact(a, b) {
  if (!areNeighbours(a, b)) return null;
  if (a.state !== 'online' || b.state !== 'online') return false;
  if (!a.hears && !b.hears) return null;
  return (a.hears?.includes(b.name) ?? true) && (b.hears?.includes(a.name) ?? true);
}

function line([x, y], [u, v], hears, gap) {
  if (hears == null) return null;
  const length = Math.hypot(u - x, v - y), dx = ((u - x) / length) * gap, dy = ((v - y) / length) * gap;
  return s(hears ? 'path.hears' : 'path.hears.deaf', { d: `M${x + dx} ${y + dy}L${u - dx} ${v - dy}` });
}

export const isSilent = member => member.state !== 'online';
/** `leader, 0.2 s ago`, `silent for 2 min 10 s`. */
export function standing(member) {
  if (isSilent(member)) return member.last_contact_ms == null ? 'never heard' : `silent for ${span(member.last_contact_ms)}`;
  const proof = member.age_ms == null ? 'no proof' : `${span(member.age_ms)} ago`;
  return member.leader ? `leader, ${proof}` : proof;
}
const sentence = member => `${member.name}: ${standing(member)}.`;

function node(member, [x, y], bound, size, isLow) {
  const isInside = member.name.length <= 4, silent = isSilent(member);
  const left = silent || member.age_ms == null ? 0 : Math.max(0, 1 - member.age_ms / bound);
  const words = [!isInside && s('tspan.name', { x: 0 }, member.name.length > 18 ? member.name.slice(0, 17) + '…' : member.name),
    s('tspan', { x: 0, dy: isInside ? 0 : 17 }, standing(member))];
  return s('g', { transform: `translate(${x} ${y})` },
    s('g', { transform: `scale(${size})` }, s('circle.ring', { r: 34 }),
      left > 0 && s('circle.proof', { '--left': left, pathLength: 1, r: 34, transform: 'rotate(-90)' }),
      s(`circle.disc${silent ? '.silent' : member.leader ? '.leader' : ''}`, { r: 25 }),
      isInside && s(`text.name${member.leader && !silent ? '.on' : ''}`, { y: 6 }, member.name)),
    s(silent ? 'text.late' : 'text', { y: (isLow ? 56 : isInside ? -48 : -62) * (size < 1 ? 0.8 : 1) }, words));
}
