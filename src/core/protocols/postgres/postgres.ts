import type { Protocol } from '../protocol.ts';
import { PostgresContents } from './contents.ts';
import { PostgresDecoder } from './decoder.ts';
import { CANCEL_REQUEST, GSS_REQUEST, MAX_STARTUP, PROTOCOL_3 } from './messages.ts';
import { loadParser } from './statements.ts';

/** Version 3 of PostgreSQL's protocol. */
export const POSTGRES: Protocol = {
  name: 'PostgreSQL',
  opener: 'client',
  recognizes(head) {
    if (head.subarray(0, 2).some((byte) => byte !== 0)) return false;
    if (head.length < 8) return undefined;
    const [length, code] = [head.readUInt32BE(0), head.readUInt32BE(4)];
    const isRequest = code >= CANCEL_REQUEST && code <= GSS_REQUEST;
    return (
      length >= 8 &&
      length <= MAX_STARTUP &&
      (isRequest || (code >= PROTOCOL_3 && code < PROTOCOL_3 + 10_000))
    );
  },
  load: loadParser,
  decoder: (listener) => new PostgresDecoder(listener),
  contents: (server, login) => new PostgresContents(server, login),
};
