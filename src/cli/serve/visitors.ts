import type { IncomingHttpHeaders } from 'node:http';

/** Names by which this machine calls itself. */
const OWN = new Set(['127.0.0.1', 'localhost', '[::1]']);

/**
 * Whether a request comes from a page of ours, or from an address that was typed. A page of somebody else may ask this machine for
 * anything, and with a name of its own that leads here it could even read the answer (DNS rebinding): then `Host` has that name.
 * Any port will do, since one may be forwarded to ours.
 */
export function isInvited({ host = '', origin }: IncomingHttpHeaders): boolean {
  const name = host.toLowerCase().replace(/:\d+$/, '');
  return OWN.has(name) && (origin === undefined || origin === `http://${host}`);
}
