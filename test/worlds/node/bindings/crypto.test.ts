// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { runFiles } from '../world.ts';

test('keys are made, used and exported', () => {
  const { stdout, stderr } = runFiles({
    'main.mjs': `
      import { createPublicKey, generateKeyPair, generateKeyPairSync, generateKeySync, sign, subtle, verify } from 'node:crypto';
      import { promisify } from 'node:util';
      const data = Buffer.from('data');
      const { privateKey, publicKey } = generateKeyPairSync('ed25519');
      console.log(verify(null, data, publicKey, sign(null, data, privateKey)), publicKey.export({ type: 'spki', format: 'der' }) instanceof Buffer);
      const pair = await promisify(generateKeyPair)('ec', { namedCurve: 'P-256' });
      console.log(createPublicKey(pair.privateKey).equals(pair.publicKey), generateKeySync('hmac', { length: 64 }).symmetricKeySize);
      const key = await subtle.importKey('raw', new Uint8Array(32), 'AES-GCM', true, ['encrypt', 'decrypt']);
      const algorithm = { name: 'AES-GCM', iv: new Uint8Array(12) };
      const secret = await subtle.encrypt(algorithm, key, data);
      console.log(secret instanceof ArrayBuffer, Buffer.from(await subtle.decrypt(algorithm, key, secret)).toString());
      const made = await subtle.generateKey({ name: 'AES-GCM', length: 256 }, true, ['encrypt']);
      console.log(made.type, made.algorithm.length, made.usages, (await subtle.exportKey('raw', made)).byteLength);
      const ecdsa = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
      const both = await subtle.generateKey(ecdsa, false, ['sign', 'verify']);
      console.log(both.publicKey.extractable, both.privateKey.extractable, both.privateKey.usages);
      console.log(await subtle.verify(ecdsa, both.publicKey, await subtle.sign(ecdsa, both.privateKey, data), data));
    `,
  });
  expect(stderr).toBe('');
  expect(stdout.split('\n')).toEqual([
    'true true',
    'true 8',
    'true data',
    "secret 256 [ 'encrypt' ] 32",
    "true false [ 'sign' ]",
    'true',
    '',
  ]);
});
