// Recognizes secrets in text that the user has pasted.

const jwt = /eyJ[\w-]+\.[\w-]+\.[\w-]{43,}/;
const apiKey = /\b[A-Za-z]\w{0,23}_[0-9A-Za-z]{49}\b/;
/** The start of a JWT, a join token or an enrollment token. */
const encodedJson = /eyJ[\w+/-]{24}/;
const privateKey = /PRIVATE KEY-----/;
const uuid = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/i;
/** A key with 128 random bits has at least 20 characters. */
const longWords = /\S{20,}/g;
const unbrokenRun = /[0-9a-z]{20}/i;
const capitalsMin = 3;

/** Finds a JWT or an API key in surrounding text, even if an email client or a terminal has wrapped it. */
export function extractToken(text) {
  const match = jwt.exec(text) ?? jwt.exec(text.replace(/\s+/g, '')) ?? apiKey.exec(text);
  return match?.[0] ?? text.trim().replace(/^(authorization: *)?bearer +/i, '');
}

export const hasSecretFormat = text => [jwt, apiKey, encodedJson, privateKey].some(format => format.test(text));

function looksRandom(word) {
  const capitals = word.match(/[A-Z]/g) ?? [];
  return unbrokenRun.test(word) || uuid.test(word) || capitals.length >= capitalsMin;
}

/** An imported key has no format of its own, so this is also true for many IDs. */
export const couldBeSecret = text => hasSecretFormat(text) || (text.match(longWords) ?? []).some(looksRandom);
