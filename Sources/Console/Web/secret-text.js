// Recognizes secrets in text that the user has pasted.

import { hasPrivateKey } from './pem.js';

const jwt = /eyJ[\w-]+\.[\w-]+\.[\w-]{43,}/;
const apiKey = /\b[A-Za-z]\w{0,23}_[0-9A-Za-z]{49}\b/;
/** The start of a JWT, a join token or an enrollment token. */
const encodedJson = /eyJ[\w+/-]{24}/;
const uuid = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/i;
/** A key with 128 random bits has at least 20 characters. */
const longWordLength = 20;
/** An imported key can be weaker than that. */
const shortKeyLength = 16;
const letterDigitChangesMin = 4;
const subjectShape = /^[a-z]{3,16}\/[\w./@-]+$/;
const secretLabel = /(api[-_]?key|authorization|token|secret)["']?(: |:["']| ?=)|^bearer /i;
const unbrokenRun = /[0-9a-z]{20}/i;
const capitalsMin = 3;

/** Finds a JWT or an API key in surrounding text, even if an email client or a terminal has wrapped it. */
export const findToken = text => (jwt.exec(text) ?? jwt.exec(text.replace(/\s+/g, '')) ?? apiKey.exec(text))?.[0];

/** Like `findToken`, but takes any other text for an imported key. */
export const extractToken = text => findToken(text) ?? text.trim().replace(/^(authorization: *)?bearer +/i, '');

export const hasSecretFormat = text => [jwt, apiKey, encodedJson].some(format => format.test(text)) || hasPrivateKey(text);

/** The parts of a text that could be an imported key, which may be quoted, follow a label, or be wrapped over lines. */
export function keyCandidates(text) {
  const value = text.replace(/^["']?[\w -]+["']? *[:=]/, '').replace(/^[\s"']*bearer /i, '');
  const unwrapped = [text, value].map(part => part.replace(/[\s"'`“”‘’]/g, ''));
  // Base64 can end in equals signs, so only an inner one separates words.
  const words = text.split(/[\s"'`“”‘’<>(){},;:&?]+|=(?=[\w+/])/);
  words.sort((a, b) => b.length - a.length);
  return [...new Set([extractToken(text), ...unwrapped, ...words])];
}

function mixesLettersAndDigits(word) {
  const changes = word.match(/[a-z](?=\d)|\d(?=[a-z])/gi) ?? [];
  return word.length >= shortKeyLength && changes.length >= letterDigitChangesMin;
}

function looksRandom(word) {
  if (word.length < longWordLength) return false;
  const capitals = word.match(/[A-Z]/g) ?? [];
  return unbrokenRun.test(word) || uuid.test(word) || capitals.length >= capitalsMin;
}

/** An imported key has no format of its own, so this is also true for many IDs. */
export function couldBeSecret(text) {
  if (hasSecretFormat(text) || secretLabel.test(text)) return true;
  if (subjectShape.test(text)) return false;
  const words = text.split(/\s+/);
  return words.some(looksRandom) || mixesLettersAndDigits(words.join(''));
}
