import { type Endpoint, isVersion6, mapped } from '../../../sim/sockets/address.ts';
import type { Untyped } from '../../realm/internals.ts';
import { type Errno, errnoOf, OK } from '../errno.ts';

/** IP version of a socket. */
export type Version = 4 | 6;

/** Writes a socket endpoint into the library's result object. Returns the errno `missing` if there is no endpoint. */
export function writeEndpoint(
  out: Untyped,
  endpoint: Endpoint | null,
  version: Version,
  missing: Errno,
): number {
  if (endpoint === null) return errnoOf(missing);
  out.address = version === 6 ? mapped(endpoint.address) : endpoint.address;
  out.family = isVersion6(out.address) ? 'IPv6' : 'IPv4';
  out.port = endpoint.port;
  return OK;
}
