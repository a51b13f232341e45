import type { Protocol } from '../protocol.ts';
import { MysqlContents } from './contents.ts';
import { MysqlDecoder } from './decoder.ts';

/** The client/server protocol of MySQL and MariaDB. */
export const MYSQL: Protocol = {
  name: 'MySQL',
  opener: 'server',
  // The greeting is a short packet with the sequence number 0. It begins with the protocol's version, 10, and the server's version.
  recognizes(head) {
    if ([0, 0, 0, 10].some((byte, i) => i + 1 < head.length && head[i + 1] !== byte)) return false;
    return head.length < 6 ? undefined : /\d/.test(head.toString('latin1', 5, 6));
  },
  decoder: (listener) => new MysqlDecoder(listener),
  contents: (server, login) => new MysqlContents(server, login),
};
