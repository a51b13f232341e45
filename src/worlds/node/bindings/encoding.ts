import type { Binding } from '../realm/internals.ts';
import type { Owner } from './owner.ts';
import { withOverrides } from './pass-through.ts';

/**
 * `internalBinding('encoding_binding')`: makes `TextEncoder` return a `Uint8Array` of the program's realm, because
 * packages check it with `instanceof`.
 */
export function encoding({ realm }: Owner, real: Binding): Binding {
  const { Uint8Array: Bytes } = realm.global;
  return withOverrides(real, { encodeUtf8String: (text: string) => new Bytes(real.encodeUtf8String(text)) });
}
