import type { Protocol } from '../protocol.ts';
import { MongoContents } from './contents.ts';
import { MongoDecoder } from './decoder.ts';
import { loadBson, MAX_MESSAGE, OP_COMPRESSED, OP_MSG, OP_QUERY } from './wire.ts';

/** The wire protocol of MongoDB. */
export const MONGODB: Protocol = {
  name: 'MongoDB',
  opener: 'client',
  recognizes(head) {
    if (head.length >= 4 && head.readUInt32LE() > MAX_MESSAGE) return false;
    if (head.length < 16) return undefined;
    return head.readInt32LE(8) === 0 && [OP_MSG, OP_QUERY, OP_COMPRESSED].includes(head.readInt32LE(12));
  },
  load: loadBson,
  decoder: (listener) => new MongoDecoder(listener),
  contents: (server, login) => new MongoContents(server, login),
};
