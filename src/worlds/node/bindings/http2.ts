import type { Kernel } from '../machine/kernel.ts';
import type { Binding, Untyped } from '../realm/internals.ts';
import { adopt } from './adopt.ts';
import { entering } from './entering.ts';
import { changed } from './lent.ts';
import type { Handle, Owner } from './owner.ts';

/** The functions of a process's library that native code calls. */
interface Callbacks {
  readonly owner: Owner;
  functions: readonly Untyped[];
}

/**
 * The open sessions of all processes, with their machines. Sessions need the host's event loop, which does not run
 * while a simulated process blocks.
 */
const open = new Map<object, Kernel>();

/** Whether any session is open, ignoring sessions left over from earlier runs in this thread. */
export function hasHttp2(): boolean {
  for (const [session, machine] of open) if (machine.isOver) open.delete(session);
  return open.size > 0;
}

/** Maps each native session and stream to the callbacks of the process that created it. */
const callbacksOf = new WeakMap<object, Callbacks>();
let isHooked = false;

/**
 * `internalBinding('http2')`: the real protocol code. Its callbacks can be registered only once per thread, so they are
 * forwarded to the process that owns the session.
 */
export function http2(owner: Owner, real: Binding): Binding {
  const own: Callbacks = { owner, functions: [] };
  owner.deferToHost();

  class Http2Session extends real.Http2Session {
    readonly #handle: Handle = { keepsAlive: false, abandon: () => void open.delete(this) };

    constructor(...args: unknown[]) {
      super(...args);
      callbacksOf.set(this, own);
      open.set(this, owner.kernel);
      owner.handles.add(this.#handle);
    }

    destroy(...args: unknown[]): unknown {
      open.delete(this);
      owner.handles.delete(this.#handle);
      return super.destroy(...args);
    }

    request(...args: unknown[]): unknown {
      const stream = super.request(...args);
      // On failure, the result is an error number.
      if (typeof stream === 'object') callbacksOf.set(stream, own);
      return stream;
    }
  }

  // Called once a session has sent its last frames, or its last stream has ended.
  entering(owner, Http2Session, ['ondone', 'ongracefulclosecomplete']);

  return changed(real, {
    Http2Session,
    setCallbackFunctions(...functions: unknown[]) {
      own.functions = functions;
      if (isHooked) return;
      isHooked = true;
      real.setCallbackFunctions(...functions.map((_, i) => forwarded(i)));
      followPushes(real.Http2Stream.prototype);
    },
  });
}

/**
 * Creates native callback number `i`. `this` is a session or a stream; a new stream is passed as the first argument.
 */
function forwarded(i: number) {
  return function (this: Untyped, ...args: Untyped[]): unknown {
    const callbacks = callbacksOf.get(this);
    if (callbacks === undefined) return undefined;
    if (typeof args[0] === 'object' && args[0] !== null) callbacksOf.set(args[0], callbacks);
    const { owner, functions } = callbacks;
    return owner.enter(() =>
      functions[i].apply(
        this,
        args.map((value) => ofRealm(owner, value)),
      ),
    );
  };
}

/**
 * Makes pushed streams inherit the callbacks of their parent stream. This patches the prototype that all processes
 * share, because native code creates the streams.
 */
function followPushes(streams: Untyped): void {
  const { pushPromise } = streams;
  streams.pushPromise = function (this: object, ...args: unknown[]): unknown {
    const pushed = pushPromise.apply(this, args);
    const callbacks = callbacksOf.get(this);
    if (typeof pushed === 'object' && callbacks !== undefined) callbacksOf.set(pushed, callbacks);
    return pushed;
  };
}

/** Gives headers and bytes the classes of the program's realm, so that they compare equal to the program's values. */
function ofRealm({ realm }: Owner, value: unknown): unknown {
  return Array.isArray(value) || ArrayBuffer.isView(value) ? adopt(realm, value) : value;
}
