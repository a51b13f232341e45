import { type Endpoint, isVersion6, mapped } from '../../../sim/sockets/address.ts';
import type { Untyped } from '../../realm/internals.ts';
import { type Errno, errnoOf, OK } from '../errno.ts';

/** IP version of a socket. */
export type Version = 4 | 6;

/** Writes a socket endpoint into the library's result object. Returns the errno `missing` if there is no endpoint. */
export function showEnd(out: Untyped, end: Endpoint | null, version: Version, missing: Errno): number {
  if (end === null) return errnoOf(missing);
  out.address = version === 6 ? mapped(end.address) : end.address;
  out.family = isVersion6(out.address) ? 'IPv6' : 'IPv4';
  out.port = end.port;
  return OK;
}
