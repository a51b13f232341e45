import { constants, createHash, createPublicKey, publicEncrypt } from 'node:crypto';
import { ServerError } from '../sql/session.ts';

const hash = (algorithm: string, ...parts: readonly (string | Buffer)[]): Buffer =>
  parts.reduce((sum, part) => sum.update(part), createHash(algorithm)).digest();

/** `mask` repeats if it is shorter. */
const xor = (bytes: Buffer, mask: Buffer): Buffer =>
  Buffer.from(bytes.map((byte, i) => byte ^ mask[i % mask.length]!));

/** Returns the first response of an authentication plugin. */
export function proofOf(plugin: string, password: string, scramble: Buffer): Buffer {
  if (password === '') return Buffer.alloc(0);
  const algorithm = { mysql_native_password: 'sha1', caching_sha2_password: 'sha256' }[plugin];
  if (algorithm === undefined)
    throw new ServerError('1251', `it asks for the authentication plugin ${plugin}`);
  const once = hash(algorithm, password);
  const twice = hash(algorithm, once);
  return xor(
    once,
    algorithm === 'sha1' ? hash(algorithm, scramble, twice) : hash(algorithm, twice, scramble),
  );
}

/** Encrypts a password for caching_sha2_password with RSA-OAEP (RFC 8017, section 7.1.1). The seed is fixed, since runs must be deterministic. */
export function encryptedPassword(password: string, scramble: Buffer, pem: Buffer): Buffer {
  const key = createPublicKey(pem);
  const text = xor(Buffer.from(`${password}\0`), scramble);
  const seed = Buffer.alloc(20);
  const padding = key.asymmetricKeyDetails!.modulusLength! / 8 - text.length - 2 * seed.length - 2;
  if (padding < 0) throw new ServerError('1045', 'the password is too long');
  const block = Buffer.concat([hash('sha1'), Buffer.alloc(padding), Buffer.of(1), text]);
  const maskOf = (from: Buffer, length: number): Buffer =>
    Buffer.concat(
      Array.from({ length: Math.ceil(length / 20) }, (_, i) => hash('sha1', from, Buffer.of(0, 0, 0, i))),
    );
  const masked = xor(block, maskOf(seed, block.length));
  const padded = Buffer.concat([Buffer.of(0), xor(seed, maskOf(masked, seed.length)), masked]);
  return publicEncrypt({ key, padding: constants.RSA_NO_PADDING }, padded);
}
