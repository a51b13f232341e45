import type { Protocol } from '../protocol.ts';
import { loadCommands } from './commands.ts';
import { RedisContents } from './contents.ts';
import { RedisDecoder } from './decoder.ts';

/** The protocol of Redis and Valkey. */
export const REDIS: Protocol = {
  name: 'Redis',
  opener: 'client',
  isMultiplexed: true,
  recognizes(head) {
    const text = head.toString('latin1', 0, 16);
    // Health checks often send an inline PING. Other inline commands are too similar to other protocols.
    if (/^(\*\d{1,9}\r\n\$|PING\r?\n)/i.test(text)) return true;
    return /^(\*(\d{1,9}(\r\n?)?)?|P(I(N(G\r?)?)?)?)?$/i.test(text) ? undefined : false;
  },
  load: loadCommands,
  decoder: (listener) => new RedisDecoder(listener),
  contents: (server, login) => new RedisContents(server, login),
};
