import type { IncomingHttpHeaders } from 'node:http';

/** The host names of the loopback interface. */
const LOOPBACK_NAMES = new Set(['127.0.0.1', 'localhost', '[::1]']);

/**
 * Whether a request comes from this server's own pages or from a typed URL. The `Origin` check rejects other sites'
 * pages. The `Host` check defeats DNS rebinding, in which another site's name resolves to this machine. Any port is
 * accepted, since the server's port may be forwarded.
 */
export function isLocalRequest({ host = '', origin }: IncomingHttpHeaders): boolean {
  const name = host.toLowerCase().replace(/:\d+$/, '');
  return LOOPBACK_NAMES.has(name) && (origin === undefined || origin === `http://${host}`);
}
