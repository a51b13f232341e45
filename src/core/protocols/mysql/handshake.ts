import { Fields, Undecodable } from '../sql/bytes.ts';
import { CACHE_METADATA, CAPABILITY, greetingIn, valueIn } from './packets.ts';
import type { Format } from './responses.ts';

/** The result of the first packet in each direction. */
export interface Handshake extends Format {
  readonly hasAttributes: boolean;
  readonly user: string;
  readonly database: string;
}

/** Reads the server's greeting and the client's response. Throws if they agree on a format that cannot be decoded. */
export function handshakeOf(greeting: Buffer, response: Buffer): Handshake {
  const offered = greetingIn(greeting);
  const requested = response.readUInt32LE();
  const has = (flag: number): boolean => (requested & offered.capabilities & flag) !== 0;
  if (requested & CAPABILITY.tls) throw new Undecodable('it uses TLS');
  if (has(CAPABILITY.compress | CAPABILITY.zstd)) throw new Undecodable('it uses compression');
  if (!has(CAPABILITY.protocol41)) throw new Undecodable('it uses the protocol of MySQL 4.0');
  const fields = new Fields(response, 32);
  const user = fields.string();
  if (has(CAPABILITY.longAuthData)) valueIn(fields);
  else fields.bytes(fields.littleEndian(1));
  const cachesColumns = (offered.extensions & response.readUInt32LE(28) & CACHE_METADATA) !== 0;
  return {
    hasEof: !has(CAPABILITY.deprecateEof),
    mayOmitColumns: cachesColumns || has(CAPABILITY.optionalMetadata),
    hasAttributes: has(CAPABILITY.queryAttributes),
    user,
    database: has(CAPABILITY.withDatabase) && fields.remaining > 0 ? fields.string() : '',
  };
}
