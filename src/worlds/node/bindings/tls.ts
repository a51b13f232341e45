import type { Binding, Untyped } from '../realm/internals.ts';
import { adopt } from './adopt.ts';
import type { Owner } from './owner.ts';
import { withOverrides } from './pass-through.ts';

/** Callbacks to which native code passes buffers. */
const BUFFER_CALLBACKS = ['onnewsession', 'onclienthello', 'onkeylog', 'onocspresponse'] as const;

/**
 * `internalBinding('tls_wrap')`: the real binding, with certificates, sessions and tickets converted to buffers of the
 * realm.
 */
export function tls({ realm }: Owner, real: Binding): Binding {
  return withOverrides(real, {
    wrap(...args: unknown[]) {
      const connection = real.wrap(...args);
      for (const name of Object.getOwnPropertyNames(real.TLSWrap.prototype)) {
        if (!/^(get|export)/.test(name)) continue;
        const method = connection[name];
        connection[name] = (...methodArgs: unknown[]) => adopt(realm, method.apply(connection, methodArgs));
      }
      for (const name of BUFFER_CALLBACKS) convertArguments(connection, name, (value) => adopt(realm, value));
      return connection;
    },
  });
}

/** Applies `convert` to the arguments of a callback that the library sets. */
function convertArguments(connection: Untyped, name: string, convert: (value: unknown) => unknown): void {
  let callback: Untyped;
  Object.defineProperty(connection, name, {
    configurable: true,
    enumerable: true,
    get: () => callback,
    set(value: Untyped) {
      callback =
        typeof value === 'function'
          ? function (this: unknown, ...args: unknown[]) {
              return value.apply(this, args.map(convert));
            }
          : value;
    },
  });
}
