import { noteNativeStream } from '../machine/host-turns.ts';
import type { Binding, Untyped } from '../realm/internals.ts';
import { entering } from './entering.ts';
import { changed } from './lent.ts';
import type { Owner } from './owner.ts';

/** Functions of Node's library that native code calls to read and write, as TLS and HTTP/2 do. */
const CALLBACKS = ['isClosing', 'onreadstart', 'onreadstop', 'onshutdown', 'onwrite'] as const;

/** Methods of a socket's handle that TLS and HTTP/2 pass on to it. */
const OF_SOCKET = ['getpeername', 'getsockname', 'ref', 'setKeepAlive', 'setNoDelay', 'unref'] as const;

/** `internalBinding('js_stream')`: the real code, through which TLS and HTTP/2 reach the sockets of the simulation. */
export function jsStream(owner: Owner, real: Binding): Binding {
  class JSStream extends real.JSStream {
    constructor() {
      super();
      noteNativeStream(owner.kernel.turns);
    }
  }
  entering(owner, JSStream, CALLBACKS);
  const { owner_symbol: socket } = owner.realm.internalBinding!('symbols');
  for (const name of OF_SOCKET)
    JSStream.prototype[name] = function (this: Untyped, ...args: unknown[]): unknown {
      return this[socket].stream._handle?.[name]?.(...args);
    };
  return changed(real, { JSStream });
}
