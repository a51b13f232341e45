import { noteNativeStream } from '../machine/host-turns.ts';
import type { Binding, Untyped } from '../realm/internals.ts';
import type { Owner } from './owner.ts';
import { withOverrides } from './pass-through.ts';
import { wrapCallbacks } from './wrap-callbacks.ts';

/** The library functions through which native code, such as TLS and HTTP/2, reads and writes. */
const CALLBACKS = ['isClosing', 'onreadstart', 'onreadstop', 'onshutdown', 'onwrite'] as const;

/** Methods that TLS and HTTP/2 forward to the underlying socket's handle. */
const SOCKET_METHODS = ['getpeername', 'getsockname', 'ref', 'setKeepAlive', 'setNoDelay', 'unref'] as const;

/** `internalBinding('js_stream')`: the real binding, through which TLS and HTTP/2 use simulated sockets. */
export function jsStream(owner: Owner, real: Binding): Binding {
  class JSStream extends real.JSStream {
    constructor() {
      super();
      noteNativeStream(owner.kernel.turns);
    }
  }
  wrapCallbacks(owner, JSStream, CALLBACKS);
  const { owner_symbol: socket } = owner.realm.internalBinding!('symbols');
  for (const name of SOCKET_METHODS)
    JSStream.prototype[name] = function (this: Untyped, ...args: unknown[]): unknown {
      return this[socket].stream._handle?.[name]?.(...args);
    };
  return withOverrides(real, { JSStream });
}
