import { ConnectionError } from '../contents.ts';
import { isError, type RedisClient } from './client.ts';
import { fieldsOf, REDIS_READS, readFullStream } from './data-types.ts';
import { ErrorReply, type Reply } from './resp.ts';
import { groupsIn, tableOf, timeOf, valueIn } from './rows.ts';
import { decoded } from './text.ts';

/** The state of a key. */
export interface Entry {
  readonly type: string;
  /** The JSON of an object with `value`, and with `groups` or `fieldExpiries` if the key has any. */
  readonly json: string;
  /** The bounds of the expiry time, in ms since 1970. They differ before Redis 7, which reports only the remaining time. */
  readonly expiry: readonly [earliest: number, latest: number] | undefined;
  /** Set if the key can change without an invalidation message, as consumer groups and expiring fields do. */
  readonly isUntracked: boolean;
}

const KEYS_PER_ROUND_TRIP = 10_000;

/** How often a key is read whose type keeps changing. */
const MAX_ATTEMPTS = 5;

const UNKNOWN_COMMAND = /^ERR.*unknown command|^NOPERM.*command/i;

/** Reads keys with their values and expiries, in few round trips. */
export class KeyReader {
  private readonly unread: Set<string>;
  private hasExpiryTimes = true;
  private hasFieldExpiries = true;

  /** `unread` receives the data that the server refuses to return. */
  constructor(unread: Set<string>) {
    this.unread = unread;
  }

  /** Lists all keys. Uses `SCAN`, because `KEYS` is often forbidden. */
  async list(client: RedisClient): Promise<string[]> {
    const pages: string[][] = [];
    let cursor = '0';
    do {
      const [reply] = await client.send([['SCAN', cursor, 'COUNT', '1000000']]);
      if (!Array.isArray(reply))
        throw new ConnectionError((reply as ErrorReply | null)?.message ?? 'SCAN has failed');
      cursor = String(reply[0]);
      pages.push(reply[1] as string[]);
    } while (cursor !== '0');
    return pages.flat();
  }

  /** Reads the keys that exist. `known` predicts their types, which saves a round trip. */
  async read(
    client: RedisClient,
    keys: Iterable<string>,
    known: ReadonlyMap<string, Entry>,
  ): Promise<Map<string, Entry>> {
    const entries = new Map<string, Entry>();
    let wanted = [...keys].map((key): Guess => [key, known.get(key)?.type ?? 'string']);
    for (let attempt = 0; wanted.length > 0; attempt++) {
      if (attempt === MAX_ATTEMPTS)
        throw new ConnectionError(`the key ${decoded(wanted[0]![0])} keeps changing its type`);
      const again: Guess[][] = [];
      for (let at = 0; at < wanted.length; at += KEYS_PER_ROUND_TRIP)
        again.push(await this.readBatch(client, wanted.slice(at, at + KEYS_PER_ROUND_TRIP), entries));
      wanted = again.flat();
    }
    return entries;
  }

  /** Adds keys to `entries`. Returns the keys that must be read again, with their actual types. */
  private async readBatch(
    client: RedisClient,
    batch: readonly Guess[],
    entries: Map<string, Entry>,
  ): Promise<Guess[]> {
    const { hasExpiryTimes } = this;
    const commands = batch.map(([key, type]) => [
      ...(hasExpiryTimes ? [['PEXPIRETIME', key]] : [['TIME'], ['PTTL', key], ['TIME']]),
      ['TYPE', key],
      readOf(key, type),
      ...(type === 'stream' ? [readFullStream(key)] : []),
    ]);
    const replies = await client.send(commands.flat());
    if (hasExpiryTimes && isError(replies[0], UNKNOWN_COMMAND)) {
      this.hasExpiryTimes = false;
      return [...batch];
    }
    const again: Guess[] = [];
    const hashes = new Map<string, string[]>();
    let at = 0;
    for (const [i, [key, guess]] of batch.entries()) {
      const own = replies.slice(at, (at += commands[i]!.length));
      const times = own.splice(0, hasExpiryTimes ? 1 : 3);
      const [type, value = null, stream] = own;
      if (type === 'none') continue;
      if (typeof type === 'string' && (type !== guess || isError(value, /^WRONGTYPE/)))
        again.push([key, type]);
      else if (this.isReadable('the keys', key, [type, value]) && value !== null) {
        const groups = Array.isArray(stream) ? groupsIn(stream) : [];
        this.isReadable('the consumer groups of', key, [stream]);
        this.isReadable('the expiries of', key, times);
        const json = JSON.stringify({ value: valueIn(guess, value), ...(groups.length > 0 && { groups }) });
        const isUntracked = guess === 'stream' || !Object.hasOwn(REDIS_READS, guess);
        entries.set(key, { type: guess, json, expiry: expiryIn(times), isUntracked });
        if (guess === 'hash') hashes.set(key, Object.keys(fieldsOf(value)).sort());
      }
    }
    await this.addFieldExpiries(client, [...hashes], entries);
    return again;
  }

  /** Adds the expiries of hash fields, which Redis has since 7.4. */
  private async addFieldExpiries(
    client: RedisClient,
    hashes: readonly [string, string[]][],
    entries: Map<string, Entry>,
  ): Promise<void> {
    if (!this.hasFieldExpiries) return;
    const replies = await client.send(
      hashes.map(([key, names]) => ['HPEXPIRETIME', key, 'FIELDS', String(names.length), ...names]),
    );
    if (isError(replies[0], UNKNOWN_COMMAND)) this.hasFieldExpiries = false;
    for (const [i, [key, names]] of hashes.entries()) {
      const times = Array.isArray(replies[i]) ? replies[i].map(Number) : [];
      const expiries = names.flatMap((name, j) =>
        times[j]! >= 0 ? [[decoded(name), timeOf(times[j]!)]] : [],
      );
      if (expiries.length === 0) continue;
      const entry = entries.get(key)!;
      const json = JSON.stringify({ ...JSON.parse(entry.json), fieldExpiries: Object.fromEntries(expiries) });
      entries.set(key, { ...entry, json, isUntracked: true });
    }
  }

  private isReadable(part: string, key: string, replies: readonly (Reply | undefined)[]): boolean {
    const error = replies.find((reply) => reply instanceof ErrorReply);
    if (error !== undefined)
      this.unread.add(`${part} ${tableOf(key)}, for which the server returns ${error.message.split(' ')[0]}`);
    return error === undefined;
  }
}

type Guess = readonly [key: string, type: string];

/** The types of other modules than RedisJSON are read in their serialized form. */
function readOf(key: string, type: string): string[] {
  if (Object.hasOwn(REDIS_READS, type)) return REDIS_READS[type as keyof typeof REDIS_READS](key);
  return [type === 'ReJSON-RL' ? 'JSON.GET' : 'DUMP', key];
}

/** Converts the reply to `PEXPIRETIME`, or the replies to `TIME`, `PTTL` and `TIME`. */
function expiryIn(replies: readonly Reply[]): Entry['expiry'] {
  const time = Number(replies[replies.length === 1 ? 0 : 1]);
  if (!(time >= 0) || replies.some((reply) => reply instanceof ErrorReply)) return undefined;
  return replies.length === 1
    ? [time, time]
    : [millisecondsIn(replies[0]) + time, millisecondsIn(replies[2]) + time];
}

/** Converts the reply to `TIME`. */
export function millisecondsIn(reply: Reply | undefined): number {
  const [seconds, microseconds] = Array.isArray(reply) ? reply : [];
  return Number(seconds) * 1_000 + Math.floor(Number(microseconds) / 1_000);
}
