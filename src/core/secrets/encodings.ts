const json = (text: string): string => JSON.stringify(text).slice(1, -1);
const hex = (text: string): string => Buffer.from(text).toString('hex');
const unicodeEscape = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
const asciiJson = (text: string): string => json(text).replace(/[^ -~]/g, unicodeEscape);
const latin1 = (text: string): string => Buffer.from(text).toString('latin1');

const percentEncoding =
  (reserved: RegExp) =>
  (text: string): string =>
    text.replace(reserved, (run) => hex(run).toUpperCase().replace(/../g, '%$&'));

const HTML: Readonly<Record<string, string>> = { '&': 'amp', '<': 'lt', '>': 'gt', '"': 'quot', "'": '#39' };

/** The base64 digits that depend only on the text, if it follows `offset` other bytes, as a password follows `user:`. */
const embedded =
  (alphabet: 'base64' | 'base64url', offset: number) =>
  (text: string): string => {
    const bytes = Buffer.concat([Buffer.alloc(offset), Buffer.from(text)]);
    return bytes.toString(alphabet).slice(Math.ceil((offset * 4) / 3), Math.floor((bytes.length * 4) / 3));
  };

/** The encodings in which a secret is recognized. Stored specs contain these names, so they must not change. */
export const ENCODINGS: Readonly<Record<string, (text: string) => string>> = {
  '': (text) => text,
  url: percentEncoding(/[^\w.!~*'()-]+/g),
  rfc3986: percentEncoding(/[^\w.~-]+/g),
  uri: percentEncoding(/[^\w.!~*'();/?:@&=+$,#-]+/g),
  query: percentEncoding(/[^!$-&(-;=?-~]+/g),
  path: percentEncoding(/[^\w.~/-]+/g),
  form: (text) => new URLSearchParams({ '': text }).toString().slice(1),
  json,
  'json-twice': (text) => json(json(text)),
  'json-ascii': asciiJson,
  'json-php': (text) => asciiJson(text).replaceAll('/', '\\/'),
  'json-go': (text) => json(text).replace(/[<>&]/g, unicodeEscape),
  'json-bytes': (text) => latin1(json(text)),
  bytes: latin1,
  quoted: (text) => json(text).replaceAll('\\"', '"'),
  slashes: (text) => json(text).replaceAll("'", "\\'"),
  sql: (text) => text.replaceAll("'", "''"),
  html: (text) => text.replace(/[&<>"']/g, (character) => `&${HTML[character]};`),
  hex,
  'hex-spaced': (text) => hex(text).replace(/..(?!$)/g, '$& '),
  base64: (text) => Buffer.from(text).toString('base64'),
  'base64+0': embedded('base64', 0),
  'base64+1': embedded('base64', 1),
  'base64+2': embedded('base64', 2),
  'base64url+0': embedded('base64url', 0),
  'base64url+1': embedded('base64url', 1),
  'base64url+2': embedded('base64url', 2),
};
