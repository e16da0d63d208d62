// Recognizes certificates, CSRs, CRLs and private keys by their DER structure. The member validates their contents.

/** @typedef {'certificate' | 'request' | 'crl' | 'key' | 'unknown'} Kind */
/** @typedef {{ kind: Kind, bytes: Uint8Array }} Item */
/** @typedef {{ tag: number, bytes: Uint8Array, content: Uint8Array }} Value `bytes` includes the tag and the length. */

const tags = { integer: 0x02, bitString: 0x03, octetString: 0x04, oid: 0x06, utcTime: 0x17, generalizedTime: 0x18, sequence: 0x30, context0: 0xa0, context1: 0xa1 };
const longLength = 0x80;

/**
 * Splits bytes into consecutive values, and stops at the first incomplete one.
 *
 * @param {Uint8Array} bytes
 * @param {number} [countMax]
 */
function split(bytes, countMax = 64) {
  /** @type {Value[]} */
  const values = [];
  let rest = bytes;
  while (rest.length >= 2 && values.length < countMax) {
    const start = rest[1] > longLength ? 2 + rest[1] - longLength : 2;
    let length = rest[1];
    if (length > longLength) length = rest.subarray(2, start).reduce((sum, byte) => sum * 256 + byte, 0);
    // Some programs write PKCS #12 with BER's indefinite length.
    else if (length === longLength) length = rest.length - start;
    const end = start + length;
    if (end > rest.length) break;
    values.push({ tag: rest[0], bytes: rest.subarray(0, end), content: rest.subarray(start, end) });
    rest = rest.subarray(end);
  }
  return values;
}

/** @param {Value | undefined} value */
const childrenOf = value => (value ? split(value.content) : []);

/**
 * @param {Value[]} values
 * @param {number[]} expected
 */
const haveTags = (values, ...expected) => values.length === expected.length && values.every(({ tag }, i) => tag === expected[i]);

/**
 * @param {Value} value
 * @returns {Kind}
 */
function kindOf(value) {
  if (value.tag !== tags.sequence) return 'unknown';
  const parts = childrenOf(value);
  // PKCS #1, PKCS #8, SEC 1 and PKCS #12 all start with a version number of one byte.
  const hasVersion = parts.length > 1 && parts[0].tag === tags.integer && parts[0].content.length === 1;
  const isEncryptedKey = haveTags(parts, tags.sequence, tags.octetString);
  if (hasVersion || isEncryptedKey) return 'key';
  if (!haveTags(parts, tags.sequence, tags.sequence, tags.bitString)) return 'unknown';

  // RFC 5280 §4.1 and §5.1, and RFC 2986 §4.1. A certificate has its times one level deeper than a CRL.
  const signed = childrenOf(parts[0]);
  if (signed.some(({ tag }) => tag === tags.utcTime || tag === tags.generalizedTime)) return 'crl';
  return signed.length <= 4 ? 'request' : 'certificate';
}

/**
 * The certificates and CRLs of a PKCS #7 bundle (RFC 2315 §9.1), or else the value itself.
 *
 * @param {Value} value
 */
function unbundle(value) {
  const parts = childrenOf(value);
  if (!haveTags(parts, tags.oid, tags.context0)) return [value];
  const [signedData] = childrenOf(parts[1]);
  return childrenOf(signedData).filter(({ tag }) => tag === tags.context0 || tag === tags.context1).flatMap(childrenOf);
}

/**
 * @param {Uint8Array} bytes
 * @returns {Item[]} the recognized items
 */
export const derItems = bytes => split(bytes, 1_024)
  .flatMap(unbundle)
  .map(value => ({ kind: kindOf(value), bytes: value.bytes }))
  .filter(({ kind }) => kind !== 'unknown');
