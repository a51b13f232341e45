import type { Binding, Untyped } from '../realm/internals.ts';
import type { Owner } from './owner.ts';
import { withOverrides } from './pass-through.ts';

const STREAMS = ['Zlib', 'BrotliEncoder', 'BrotliDecoder', 'ZstdCompress', 'ZstdDecompress'] as const;

/** Virtual duration of one call on the thread pool. */
const CALL_NS = 50_000;

/**
 * `internalBinding('zlib')`: the real code, run synchronously instead of on the host's threads. Callbacks follow after
 * a short virtual delay.
 */
export function zlib(owner: Owner, real: Binding): Binding {
  const available = STREAMS.filter((name) => real[name] !== undefined);
  return withOverrides(
    real,
    Object.fromEntries(available.map((name) => [name, synchronousStreamClass(owner, real[name])])),
  );
}

function synchronousStreamClass(owner: Owner, Stream: Untyped): Untyped {
  return class extends Stream {
    private whenDone: Untyped;

    constructor(...args: unknown[]) {
      super(...args);
      owner.async.captured(this);
    }

    init(...args: unknown[]) {
      this.whenDone = args.find((arg) => typeof arg === 'function');
      return super.init(...args);
    }

    write(...args: unknown[]) {
      this.writeSync(...args);
      owner.later(CALL_NS, () => owner.async.as(this, () => this.whenDone?.call(this)));
    }
  };
}
