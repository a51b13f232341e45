import type { RandomStream } from '../../../core/world/random.ts';
import { type Binding, internals, type Untyped } from '../realm/internals.ts';
import { adopt as adoptCopy } from './adopt.ts';
import { changed } from './lent.ts';
import type { Owner } from './owner.ts';

/** Time that a job takes on a thread of a real machine (ns): for random bytes, and for all else. */
const DRAWS = 10_000;
const COMPUTES = 100_000;

/** Classes whose methods return bytes. */
const RETURN_BYTES = [
  'Hash',
  'Hmac',
  'CipherBase',
  'Sign',
  'DiffieHellman',
  'DiffieHellmanGroup',
  'ECDH',
  'KeyObjectHandle',
] as const;

/** `internalBinding('crypto')`: the real code, run synchronously instead of on the host's threads, with random numbers from the seed. */
export function crypto(owner: Owner, real: Binding): Binding {
  const adoptBytes = (value: unknown) => adopted(owner, value);
  const adopt = (answer: unknown) => adoptCopy(owner.realm, answer);
  const changes: Binding = {};
  for (const [name, base] of Object.entries(nativeBases(real)))
    changes[name] = (define: (base: unknown) => unknown) => define(base);
  for (const name of RETURN_BYTES)
    if (real[name] !== undefined) changes[name] = adopting(real[name], adoptBytes);
  if (real.oneShotDigest !== undefined)
    changes.oneShotDigest = (...args: unknown[]) => adoptBytes(real.oneShotDigest(...args));
  for (const name of Object.getOwnPropertyNames(real))
    if (name.endsWith('Job') && typeof real[name] === 'function')
      changes[name] = jobAtOnce(owner, real, name, (answer) => keysAdopted(adopt(answer), real, changes));
  changes.RandomBytesJob = randomBytesJob(owner, real);
  // In newer versions native code keeps the parts of a key.
  if (real.getKeyObjectSlots !== undefined)
    changes.getKeyObjectSlots = (key: unknown) => keysAdopted(real.getKeyObjectSlots(key), real, changes);
  return changed(real, changes);
}

let bases: Readonly<Record<string, Untyped>> | undefined;

/** Base classes that native code makes only once in a thread: those that the host's library has. */
function nativeBases(real: Binding): Readonly<Record<string, Untyped>> {
  if (bases !== undefined) return bases;
  const { require } = internals();
  const { KeyObject, InternalCryptoKey } = require('internal/crypto/keys');
  const parent = Object.getPrototypeOf;
  const made = {
    createNativeKeyObjectClass: parent(KeyObject),
    ...(real.createX509CertificateClass && {
      createX509CertificateClass: parent(require('internal/crypto/x509').InternalX509Certificate),
    }),
    ...(real.createCryptoKeyClass && { createCryptoKeyClass: parent(InternalCryptoKey) }),
  };
  bases = made;
  return made;
}

/** Turns a Buffer of the host's realm, as native code makes them, into one of the process's, on the same memory. */
function adopted({ realm }: Owner, value: unknown): unknown {
  if (!Buffer.isBuffer(value)) return value;
  const { FastBuffer } = realm.requireBuiltin!('internal/buffer');
  return new FastBuffer(value.buffer, value.byteOffset, value.length);
}

/** Makes a subclass of a native class whose methods pass what they return through `adopt`. */
function adopting(Native: Untyped, adopt: (value: unknown) => unknown): Untyped {
  const Adopting = class extends Native {} as Untyped;
  for (const name of Object.getOwnPropertyNames(Native.prototype)) {
    const method = Native.prototype[name];
    if (name === 'constructor' || typeof method !== 'function') continue;
    Adopting.prototype[name] = function (...args: unknown[]) {
      return adopt(method.apply(this, args));
    };
  }
  return Adopting;
}

/** Gives keys that native code made, one or a pair, the class of this binding, which is the only one that the library accepts. */
function keysAdopted(answer: unknown, real: Binding, { KeyObjectHandle }: Binding): unknown {
  for (const one of Array.isArray(answer) ? answer : [answer])
    if (one instanceof real.KeyObjectHandle) Object.setPrototypeOf(one, KeyObjectHandle.prototype);
  return answer;
}

/** Jobs that make a key, or a pair. */
const MAKES_KEY = /^SecretKeyGen(erate)?Job$/;
const MAKES_PAIR = /KeyPairGenJob$/;

/** Arguments of `generateKeyPairSync` for keys that are objects and not encoded. */
const NOT_ENCODED = [undefined, undefined, undefined, undefined, undefined, undefined] as const;

/**
 * Arguments and conversion for jobs that make keys of `crypto.subtle`. In newer versions native code makes those itself, with a
 * promise of the host; here it makes plain keys synchronously, and the library's own class wraps them.
 */
function webKeys(
  { realm }: Owner,
  name: string,
  given: readonly Untyped[],
): { readonly args: readonly unknown[]; wrap(made: Untyped): unknown } | null {
  const { InternalCryptoKey } = realm.requireBuiltin!('internal/crypto/keys');
  if (MAKES_KEY.test(name)) {
    const [algorithm, usages, extractable] = given.slice(-3);
    const wrap = (key: unknown) => new InternalCryptoKey(key, algorithm, usages, extractable);
    return { args: given.slice(0, -3), wrap };
  }
  if (!MAKES_PAIR.test(name)) return null;
  const [algorithm, publicUsages, privateUsages, extractable] = given.slice(-4);
  const own = given.slice(0, -4);
  return {
    // Plain keys have names in lower case: `ed25519`.
    args: [...(name === 'NamedKeyPairGenJob' ? [own[0].toLowerCase()] : own), ...NOT_ENCODED],
    wrap: ([publicKey, privateKey]) =>
      Object.assign(new realm.global.Object(), {
        publicKey: new InternalCryptoKey(publicKey, algorithm, publicUsages, true),
        privateKey: new InternalCryptoKey(privateKey, algorithm, privateUsages, extractable),
      }),
  };
}

/** Makes a job class that computes synchronously. The program gets the answer later in virtual time, as from a thread. */
function jobAtOnce(owner: Owner, real: Binding, name: string, adopt: (answer: unknown) => unknown): Untyped {
  const Job: Untyped = real[name];
  return class extends Job {
    private readonly mode: unknown;
    private readonly keys: ReturnType<typeof webKeys>;

    constructor(mode: unknown, ...rest: unknown[]) {
      const isWeb = mode === real.kCryptoJobWebCrypto && mode !== undefined;
      const keys = isWeb ? webKeys(owner, name, rest) : null;
      super(real.kCryptoJobSync, ...(keys?.args ?? rest));
      this.mode = mode;
      this.keys = keys;
      owner.async.captured(this);
    }

    run(): unknown {
      const [error, native] = super.run();
      const adopted = adopt(native);
      const answer = error || this.keys === null ? adopted : this.keys.wrap(adopted);
      if (this.mode === real.kCryptoJobSync) return [error, answer];
      // Only newer versions have this mode.
      if (real.kCryptoJobWebCrypto !== undefined && this.mode === real.kCryptoJobWebCrypto)
        return new owner.realm.global.Promise((resolve: Untyped, reject: Untyped) =>
          owner.later(COMPUTES, () => (error ? reject(error) : resolve(answer))),
        );
      owner.later(COMPUTES, () => owner.async.as(this, () => (this as Untyped).ondone(error, answer)));
      return undefined;
    }
  };
}

function randomBytesJob(owner: Owner, real: Binding): Untyped {
  return class {
    private readonly mode: unknown;
    private readonly bytes: Uint8Array;

    constructor(mode: unknown, target: ArrayBuffer | ArrayBufferView, offset: number, size: number) {
      this.mode = mode;
      this.bytes = ArrayBuffer.isView(target)
        ? new Uint8Array(target.buffer, target.byteOffset + offset, size)
        : new Uint8Array(target, offset, size);
      owner.async.captured(this);
    }

    run(): unknown {
      fillRandomly(this.bytes, owner.random);
      if (this.mode === real.kCryptoJobSync) return [undefined, undefined];
      owner.later(DRAWS, () => owner.async.as(this, () => (this as Untyped).ondone(undefined, undefined)));
      return undefined;
    }
  };
}

function fillRandomly(bytes: Uint8Array, random: RandomStream): void {
  for (let i = 0; i < bytes.length; i++) bytes[i] = random.uint32();
}
