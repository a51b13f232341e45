// The client's side of SCRAM (RFC 5802), without channel binding.

import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';

/** The nonce is fixed, since runs must be deterministic. */
const NONCE = 'bW9tdXNtb211c21vbXVzbW9tdXNtb211';

const HEADER = 'n,,';
const KEY_BYTES = { sha1: 20, sha256: 32 };

/** The client's first message. */
export function scramFirst(user: string): string {
  return `${HEADER}n=${user.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${NONCE}`;
}

/** The client's final message, with its proof. Undefined if the server's challenge is invalid. */
export function scramFinal(
  hash: keyof typeof KEY_BYTES,
  user: string,
  password: string,
  challenge: string,
): string | undefined {
  const [, nonce, salt, iterations] = /^r=([^,]+),s=([^,]+),i=([1-9]\d{0,6})(,|$)/.exec(challenge) ?? [];
  if (salt === undefined) return undefined;
  const hmac = (key: Buffer, text: string): Buffer => createHmac(hash, key).update(text).digest();
  const secret = password.normalize('NFKC');
  const salted = pbkdf2Sync(secret, Buffer.from(salt, 'base64'), Number(iterations), KEY_BYTES[hash], hash);
  const key = hmac(salted, 'Client Key');
  const start = `c=${btoa(HEADER)},r=${nonce}`;
  const transcript = `${scramFirst(user).slice(HEADER.length)},${challenge},${start}`;
  const signature = hmac(createHash(hash).update(key).digest(), transcript);
  return `${start},p=${Buffer.from(key.map((byte, i) => byte ^ signature[i]!)).toString('base64')}`;
}
