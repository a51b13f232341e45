import type { Kernel } from '../machine/kernel.ts';
import type { Binding, Untyped } from '../realm/internals.ts';
import { adopt } from './adopt.ts';
import type { Handle, Owner } from './owner.ts';
import { withOverrides } from './pass-through.ts';
import { wrapCallbacks } from './wrap-callbacks.ts';

/** The functions of a process's library that native code calls. */
interface Callbacks {
  readonly owner: Owner;
  functions: readonly Untyped[];
}

/**
 * Maps each open session to its machine. Sessions need the host's event loop, which does not run while a simulated
 * process blocks.
 */
const openSessions = new Map<object, Kernel>();

/** Whether any session is open, ignoring sessions left over from earlier runs in this thread. */
export function hasHttp2(): boolean {
  for (const [session, machine] of openSessions) if (machine.isOver) openSessions.delete(session);
  return openSessions.size > 0;
}

/** Maps each native session and stream to the callbacks of the process that created it. */
const callbacksOf = new WeakMap<object, Callbacks>();
let isHooked = false;

/**
 * `internalBinding('http2')`: the real protocol code. Its callbacks can be registered only once per thread, so they are
 * forwarded to the process that owns the session.
 */
export function http2(owner: Owner, real: Binding): Binding {
  const processCallbacks: Callbacks = { owner, functions: [] };
  owner.deferToHost();

  class Http2Session extends real.Http2Session {
    readonly #handle: Handle = { keepsAlive: false, abandon: () => void openSessions.delete(this) };

    constructor(...args: unknown[]) {
      super(...args);
      callbacksOf.set(this, processCallbacks);
      openSessions.set(this, owner.kernel);
      owner.handles.add(this.#handle);
    }

    destroy(...args: unknown[]): unknown {
      openSessions.delete(this);
      owner.handles.delete(this.#handle);
      return super.destroy(...args);
    }

    request(...args: unknown[]): unknown {
      const stream = super.request(...args);
      // On failure, the result is an error number.
      if (typeof stream === 'object') callbacksOf.set(stream, processCallbacks);
      return stream;
    }
  }

  // Native code calls these once a session has sent its last frames, or its last stream has ended.
  wrapCallbacks(owner, Http2Session, ['ondone', 'ongracefulclosecomplete']);

  return withOverrides(real, {
    Http2Session,
    setCallbackFunctions(...functions: unknown[]) {
      processCallbacks.functions = functions;
      if (isHooked) return;
      isHooked = true;
      real.setCallbackFunctions(...functions.map((_, i) => forwardingCallback(i)));
      patchPushPromise(real.Http2Stream.prototype);
    },
  });
}

/**
 * Creates a native callback that calls the owning process's callback number `i`. `this` is a session or a stream. A new
 * stream arrives as the first argument and inherits the session's callbacks.
 */
function forwardingCallback(i: number) {
  return function (this: Untyped, ...args: Untyped[]): unknown {
    const callbacks = callbacksOf.get(this);
    if (callbacks === undefined) return undefined;
    if (typeof args[0] === 'object' && args[0] !== null) callbacksOf.set(args[0], callbacks);
    const { owner, functions } = callbacks;
    return owner.enter(() =>
      functions[i].apply(
        this,
        args.map((value) => toRealm(owner, value)),
      ),
    );
  };
}

/**
 * Makes pushed streams inherit the callbacks of their parent stream. This patches the prototype that all processes
 * share, because native code creates the streams.
 */
function patchPushPromise(streamPrototype: Untyped): void {
  const { pushPromise } = streamPrototype;
  streamPrototype.pushPromise = function (this: object, ...args: unknown[]): unknown {
    const pushed = pushPromise.apply(this, args);
    const callbacks = callbacksOf.get(this);
    if (typeof pushed === 'object' && callbacks !== undefined) callbacksOf.set(pushed, callbacks);
    return pushed;
  };
}

/** Gives headers and bytes the classes of the program's realm, so that they compare equal to the program's values. */
function toRealm({ realm }: Owner, value: unknown): unknown {
  return Array.isArray(value) || ArrayBuffer.isView(value) ? adopt(realm, value) : value;
}
