import crypto from 'node:crypto';
import { THREAD } from '../../../core/determinism/thread-state.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { uuidOf } from '../../../core/world/uuid.ts';
import { type AnyFunction, type Replacer, replaceFunction } from './replace.ts';

/** Draws a seeded result. The original function has already validated the arguments, and its `result` provides the type and size. */
// biome-ignore lint/suspicious/noExplicitAny: each function has its own argument and result types
type Draw = (random: RandomStream, result: any, args: any) => unknown;

type Callback = (error: null, result: unknown) => void;

/** `randomInt` draws raw 48-bit numbers, which a double represents exactly. */
const RANGE = 2 ** 48;

/** Patches the random functions of `node:crypto` and the global `crypto`, so that simulated programs get seeded numbers. */
export function seedCrypto(): void {
  const { webcrypto } = crypto;
  const sync = crypto.randomFillSync;
  const seed = (owner: object, name: string, replacer: Replacer) =>
    replaceFunction(owner, name, name, replacer);
  for (const name of ['randomBytes', 'pseudoRandomBytes', 'prng', 'rng'])
    seed(crypto, name, seeded(fillWhole));
  seed(crypto, 'randomInt', seeded(integer));
  seed(crypto, 'randomFillSync', seeded(fillPart));
  seed(crypto, 'randomFill', seeded(fillPart, sync));
  for (const owner of [crypto, webcrypto]) seed(owner, 'randomUUID', seeded(uuid));
  seed(webcrypto, 'getRandomValues', seeded(fillWhole));
}

/** Builds a seeded replacement. If the original only works with a callback, as `randomFill` does, `syncForm` is its synchronous variant. */
function seeded(draw: Draw, syncForm?: AnyFunction): Replacer {
  return (original) => {
    const { wrapper } = {
      wrapper(this: unknown, ...args: unknown[]): unknown {
        const { watch } = THREAD;
        const callback = args.at(-1);
        const hasCallback = typeof callback === 'function';
        if (watch === null || (syncForm !== undefined && !hasCallback))
          return Reflect.apply(original, this, args);
        const rest = hasCallback ? args.slice(0, -1) : args;
        const result = draw(watch.random, Reflect.apply(syncForm ?? original, this, rest), rest);
        if (!hasCallback) return result;
        return watch.defer(() => (callback as Callback)(null, result));
      },
    };
    return wrapper;
  };
}

function fillWhole<T extends ArrayBufferView>(random: RandomStream, view: T): T {
  fill(random, new Uint8Array(view.buffer, view.byteOffset, view.byteLength));
  return view;
}

/** Fills part of an array. Offset and size are in elements. */
function fillPart<T extends ArrayBuffer | Uint16Array>(
  random: RandomStream,
  target: T,
  [, offset = 0, size]: readonly [T, number?, number?],
): T {
  const elementSize = ArrayBuffer.isView(target) ? (target.BYTES_PER_ELEMENT ?? 1) : 1;
  const whole = ArrayBuffer.isView(target)
    ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
    : new Uint8Array(target);
  fill(
    random,
    whole.subarray(offset * elementSize, size === undefined ? undefined : (offset + size) * elementSize),
  );
  return target;
}

/** Draws an integer by rejection sampling, which avoids modulo bias. */
function integer(random: RandomStream, _: number, args: readonly [number, number?]): number {
  const [min, max] = args[1] === undefined ? [0, args[0]] : [args[0], args[1]];
  const range = max - min;
  for (;;) {
    const drawn = random.uint32() * 2 ** 16 + (random.uint32() >>> 16);
    if (drawn < RANGE - (RANGE % range)) return min + (drawn % range);
  }
}

function uuid(random: RandomStream): string {
  return uuidOf(fillWhole(random, Buffer.alloc(16)));
}

function fill(random: RandomStream, bytes: Uint8Array): void {
  for (let i = 0, word = 0; i < bytes.length; i++, word >>>= 8) {
    if (i % 4 === 0) word = random.uint32();
    bytes[i] = word;
  }
}
