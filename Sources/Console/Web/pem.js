// Extracts certificates, CSRs and CRLs from pasted text and from files.
//
// The result is encoded again from the items of the wanted kind. Nothing else in the input, such as a private key, can reach a request.

import { derItems } from './der.js';

/** @typedef {'certificate' | 'request' | 'crl' | 'authority'} PublicKind `authority` is a CA's certificates and the CRLs beside them. */
/** @typedef {import('./der.js').Item} Item */

/** @type {Record<string, string>} */
const labels = { certificate: 'CERTIFICATE', request: 'CERTIFICATE REQUEST', crl: 'X509 CRL' };
const nouns = { certificate: 'certificate', request: 'certificate signing request (CSR)', crl: 'CRL' };

/** The spaces may be escaped, as in a URL. */
const privateKeyLabel = /(BEGIN|END)[\s%+][A-Z0-9\s%+]{0,24}PRIVATE(?:\s|\+|%20)KEY/;
const privateBlock = /-{0,5}BEGIN\s[A-Z0-9\s]{0,24}PRIVATE\sKEY(?:(?!BEGIN\s).)*?END\s[A-Z0-9\s]{0,24}PRIVATE\sKEY-{0,5}/gs;
/** `openssl pkey -text` prints the key in hexadecimal. */
const keyDump = /\b(?:priv|privateExponent):\s+(?:[0-9a-f]{2}:){2}/;
/** A JWK is private if it has the member `d` (RFC 7518 §6). */
const privateJwk = /^(?=.*\bkty\\*["']?\s*:).*\bd\\*["']?\s*:\s*\\*["']/s;
/** A block ends at the next hyphen, so a truncated one cannot swallow the block that follows it. */
const publicBlock = /-----BEGIN\s[A-Z0-9\s]{0,24}(?:CERTIFICATE|REQUEST|CRL|PKCS7|CMS)-----([^-]*)/g;
/** White space, invisible characters, the quote marks of an email, and the escaped line breaks of a JSON string. */
const filler = /[\s\p{Cf}>"']|\\[rn]/gu;
/** Long base64, with its further lines. A word that continues with other characters, such as a token, is not one of them. */
const base64Run = new RegExp(String.raw`(?<!\\)[A-Za-z0-9+/]{24,}(?:(?:${filler.source})+[A-Za-z0-9+/]+(?=={0,2}(?![\w:=+/-]|\.\w)))*={0,2}`, 'gu');
const sequence = '30(?:[0-7].|80|81..|82....|83......)';
/** The first bytes of each kind of key file, in hexadecimal. */
const keyOpenings = [
  // PKCS #8, PKCS #1 and SEC 1: the version and the next field.
  `${sequence}0201(?:0[01]30..06|00028[12]|0104[1-4].)`,
  // PKCS #12: version 3, and the start of a content type.
  `${sequence}020103(?=308)${sequence}06092a8648`,
  // Encrypted PKCS #8: an algorithm of PKCS #5 or PKCS #12.
  `${sequence}${sequence}06..2a864886f70d010[5c]`,
  // Java's JKS and JCEKS.
  '(?:feedfeed|cececece)0000000[12]',
  // OpenSSH: "openssh-key-v1".
  '6f70656e7373682d6b65792d7631',
];
const keyOpening = new RegExp(`^(?:${keyOpenings.join('|')})`);
/** Bytes in hexadecimal, with any separators. A shorter run can be a fingerprint or an ID. */
const hexadecimalRun = /(?:\b|(?<=x))(?:[0-9a-f]{2}[\s:]*){48,}/gi;
/** This many digits of base64 contain the longest opening. */
const openingDigits = 24;

/** @param {string} text */
function base64Items(text) {
  try {
    return derItems(Uint8Array.from(atob(text.replace(filler, '')), character => character.charCodeAt(0)));
  } catch {
    return [];
  }
}

/**
 * @param {string} text PEM, or DER in base64
 * @returns {Item[]}
 */
function textItems(text) {
  const blocks = [...text.matchAll(publicBlock)].map(([, body]) => base64Items(body));
  if (blocks.some(items => items.length === 0)) throw new Error('The PEM data is truncated or damaged. Copy it again, or choose the file.');
  /** @type {Item[]} */
  const items = blocks.length ? blocks.flat() : base64Items(text);
  if (hasPrivateKey(text)) items.push({ kind: 'key', bytes: new Uint8Array() });
  return items;
}

/**
 * Windows PowerShell writes UTF-16 with a byte order mark.
 *
 * @param {Uint8Array} bytes
 */
function decodeText(bytes) {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return new TextDecoder('utf-16le').decode(bytes);
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return new TextDecoder('utf-16be').decode(bytes);
  return new TextDecoder().decode(bytes);
}

/** @param {string | Uint8Array} input */
function itemsOf(input) {
  if (typeof input === 'string') return textItems(input);
  const items = derItems(input);
  return items.length ? items : textItems(decodeText(input));
}

/**
 * @param {Item[]} items
 * @param {keyof nouns} wanted
 */
function describeMismatch(items, wanted) {
  const noun = nouns[wanted];
  for (const { kind } of items) {
    if (kind !== 'key' && kind !== 'unknown') return `This is a ${nouns[kind]}, but a ${noun} is needed.`;
  }
  if (items.length) return `This is a private key or a PKCS #12 file, so it was not sent. Provide only the ${noun}.`;
  return `No ${noun} was found. Provide it in PEM or DER format.`;
}

/**
 * @param {string | Uint8Array} input pasted text, or the contents of a file
 * @param {PublicKind} kind
 * @returns {Item[]} at least one item
 * @throws {Error} with a message for the user, which never quotes the input
 */
function extractItems(input, kind) {
  const items = itemsOf(input);
  const required = kind === 'authority' ? 'certificate' : kind;
  const wanted = items.filter(item => item.kind === required);
  if (!wanted.length) throw new Error(describeMismatch(items, required));
  return kind === 'authority' ? [...wanted, ...items.filter(item => item.kind === 'crl')] : wanted;
}

/**
 * Like `extractItems`, with the result in DER.
 *
 * @param {string | Uint8Array} input
 * @param {PublicKind} kind
 */
export const extractDer = (input, kind) => extractItems(input, kind).map(item => item.bytes);

/**
 * Like `extractItems`, with the result in PEM.
 *
 * @param {string | Uint8Array} input
 * @param {PublicKind} wanted
 */
export const extractPem = (input, wanted) => extractItems(input, wanted).map(({ kind, bytes }) => {
  const base64 = btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));
  return `-----BEGIN ${labels[kind]}-----\n${base64.replace(/.{1,64}/g, '$&\n')}-----END ${labels[kind]}-----\n`;
}).join('');

/** @param {string} digits base64 without padding, which may be truncated */
const decodeDigits = digits => atob(digits.slice(0, digits.length - (digits.length % 4)));

/** @param {string} digits */
function opensKey(digits) {
  const bytes = Array.from(decodeDigits(digits.slice(0, openingDigits)), character => character.charCodeAt(0));
  return keyOpening.test(bytes.map(byte => byte.toString(16).padStart(2, '0')).join(''));
}

/**
 * A run may begin with unrelated words, such as a time or a fingerprint, so a key can begin at any of them.
 *
 * @param {string} text
 */
const hasHexadecimalKey = text => (text.match(hexadecimalRun) ?? []).some(run => {
  const words = run.toLowerCase().split(/[\s:]+/);
  return words.some((_, index) => keyOpening.test(words.slice(index, index + openingDigits).join('')));
});

/**
 * Cuts off a run of base64 at the line where a private key begins, in DER or in a PEM file.
 *
 * @param {string} run
 */
function cutAtKey(run) {
  const lines = run.replace(/=+$/, '').split(filler);
  const digits = lines.join('');
  // The run may begin with an unrelated word of any length.
  const hasLabel = [0, 1, 2, 3].some(offset => privateKeyLabel.test(decodeDigits(digits.slice(offset))));
  const start = lines.findIndex(line => opensKey(line) || (hasLabel && decodeDigits(line).includes('-----')));
  if (start >= 0) return lines.slice(0, start).join(' ');
  return hasLabel ? '' : run;
}

/**
 * Whether the text has a private key in PEM, as a key file in base64 or hexadecimal, as a JWK or as a dump. Other encodings are not recognized.
 *
 * @param {string} text
 */
export const hasPrivateKey = text =>
  [privateKeyLabel, keyDump, privateJwk].some(pattern => pattern.test(text)) || hasHexadecimalKey(text)
  || text.replace(base64Run, cutAtKey) !== text || base64Items(text).some(({ kind }) => kind === 'key');

/**
 * The text without its private keys. It is empty if a key cannot be separated from the rest, as in a block without an end.
 *
 * @param {string} text
 */
export function withoutPrivateKeys(text) {
  if (!hasPrivateKey(text)) return text;
  const rest = text.replace(privateBlock, '\n').replace(base64Run, cutAtKey).trim();
  return hasPrivateKey(rest) ? '' : rest;
}

/**
 * Whether the text has PEM data or a private key, or is a certificate, a CSR or a CRL in base64.
 *
 * @param {string} text
 */
export const isPemOrDer = text => /-----BEGIN\s/.test(text) || hasPrivateKey(text) || base64Items(text).length > 0;
