// Verifies the audit log's hash chain in the browser, from the raw bytes of its entries.

import { get } from './api.js';
import { number } from './text.js';

const pageSize = 1_000;

export class BrokenChain extends Error {
  constructor(index, problem) {
    super(`Entry ${number(index)} ${problem}.`);
  }
}

const toHex = bytes => Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join('');
const fromHex = text => Uint8Array.from(text.match(/../g), pair => parseInt(pair, 16));

/** SHA-256 of the previous hash, the index, term and kind as 64-bit numbers, and the entry's bytes. */
async function nextHash(previous, entry) {
  const bytes = Uint8Array.from(atob(entry.raw.bytes), c => c.charCodeAt(0));
  const input = new Uint8Array(56 + bytes.length), numbers = new DataView(input.buffer);
  input.set(fromHex(previous));
  [entry.index, entry.term, entry.raw.kind].forEach((value, i) => numbers.setBigUint64(32 + 8 * i, BigInt(value)));
  input.set(bytes, 56);
  return toHex(new Uint8Array(await crypto.subtle.digest('SHA-256', input)));
}

/**
 * Yields the progress after each page of entries.
 *
 * @returns {AsyncGenerator<{ verified: { first: number, last: number }[], index: number, last: number, hash: string }>}
 * @throws {BrokenChain}
 */
export async function* verifyChain() {
  const { index: last } = await get('/audit/head');
  const verified = [];
  let hash = null, index = 0;
  for (let after = 0; after != null;) {
    const page = await get('/audit', { after, limit: pageSize, raw: 1 });
    if (!page.entries.length) return;
    const followsGap = page.base.index > index && page.missing?.some(gap => gap.first <= index + 1 && page.base.index <= gap.last);
    if (hash == null || followsGap) {
      hash = page.base.chain;
      index = page.base.index;
      verified.push({ first: index + 1, last: index });
    }
    if (page.base.index !== index || page.base.chain !== hash) throw new BrokenChain(index + 1, 'does not follow the previous entry');
    for (const entry of page.entries) {
      if (entry.index !== index + 1) throw new BrokenChain(index + 1, 'is missing');
      hash = await nextHash(hash, entry);
      if (hash !== entry.chain) throw new BrokenChain(entry.index, 'was altered: its hash does not match');
      index = entry.index;
    }
    after = page.next_after;
    verified.at(-1).last = index;
    yield { verified, index, last, hash };
  }
}
