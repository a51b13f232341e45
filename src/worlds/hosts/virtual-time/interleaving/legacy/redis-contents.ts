import { shapeOf } from '../../../../../../checkers/comparison/generated-values.ts';
import { ConnectionError } from '../../../../../core/protocols/contents.ts';
import type { LegacyLogin } from '../../../../../core/world/interleaving.ts';
import type { Connection } from '../connection.ts';
import { type Contents, MAX_ROWS, type Tables } from './contents.ts';

type Reply = string | null | Error | Reply[];

/** The command that reads a key of each type. */
const READS: Readonly<Record<string, (key: string) => string[]>> = {
  string: (key) => ['GET', key],
  hash: (key) => ['HGETALL', key],
  list: (key) => ['LRANGE', key, '0', '-1'],
  set: (key) => ['SMEMBERS', key],
  zset: (key) => ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
  stream: (key) => ['XRANGE', key, '-', '+'],
};

/** Returns the commands in a client's data, or undefined if it does not speak RESP. */
export function commandsIn(bytes: Buffer): string[][] | undefined {
  const text = bytes.toString('latin1');
  return /^\*\d+\r\n\$/.test(text) ? (parse(text).replies.filter(isCommand) as string[][]) : undefined;
}

/** Reads a Redis database. `login` has the `AUTH` and `SELECT` commands of the application. Keys of the same shape form a table. */
export async function redisContents(connection: Connection, login: LegacyLogin['login']): Promise<Contents> {
  const send = async (commands: readonly (readonly string[])[]): Promise<Reply[]> => {
    if (commands.length === 0) return [];
    const encoded = commands.map(
      (words) => `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`,
    );
    const replies: Reply[] = [];
    let text = '';
    return connection.exchange(Buffer.from(encoded.join(''), 'latin1'), (bytes) => {
      const parsed = parse(text + Buffer.from(bytes ?? []).toString('latin1'));
      text = parsed.rest;
      for (const reply of parsed.replies) replies.push(reply);
      return replies.length < commands.length ? undefined : replies;
    });
  };
  await send(login);
  return {
    async read() {
      const [keys] = (await send([['KEYS', '*']])) as [string[] | Error];
      if (keys instanceof Error) throw new ConnectionError(keys.message);
      if (keys.length > MAX_ROWS) throw new ConnectionError(`it has more than ${MAX_ROWS} keys`);
      const types = (await send(keys.sort().map((key) => ['TYPE', key]))).map(String);
      const values = await send(keys.map((key, i) => READS[types[i]!]?.(key) ?? ['TYPE', key]));
      const tables: Tables = new Map();
      for (const [i, key] of keys.entries()) {
        const table = shapeOf(decoded(key));
        const id = /(?:^|:)(\d+)$/.exec(key)?.[1];
        // A number at the end of a key is an ID, which may be renamed.
        const name =
          id === undefined ? { key: decoded(key) } : { key: decoded(key).slice(0, -id.length), id };
        if (!tables.has(table)) tables.set(table, []);
        tables.get(table)!.push(JSON.stringify({ ...name, value: plainValue(types[i]!, values[i]!) }));
      }
      return tables;
    },
  };
}

function isCommand(reply: Reply): boolean {
  return Array.isArray(reply) && reply.every((word) => typeof word === 'string');
}

function plainValue(type: string, reply: Reply): unknown {
  if (!Array.isArray(reply)) return typeof reply === 'string' ? parsed(decoded(reply)) : null;
  const values = reply.map((element) => plainValue('', element));
  const pairs = values.flatMap((value, i) => (i % 2 === 0 ? [[value, values[i + 1]]] : []));
  if (type === 'hash')
    return Object.fromEntries(pairs.sort((a, b) => (String(a[0]) < String(b[0]) ? -1 : 1)));
  if (type === 'zset') return pairs.map(([member, score]) => ({ member, score }));
  if (type === 'stream') return values.map((entry) => ({ fields: (entry as unknown[])[1] }));
  return type === 'set'
    ? (reply as string[]).sort().map((member) => ({ member: plainValue('', member) }))
    : values;
}

function decoded(latin1: string): string {
  return Buffer.from(latin1, 'latin1').toString();
}

function parsed(text: string): unknown {
  try {
    return /^[[{]/.test(text) ? JSON.parse(text) : text;
  } catch {
    return text;
  }
}

/** Parses the complete values at the start of RESP2 data. */
function parse(text: string): { readonly replies: Reply[]; readonly rest: string } {
  let at = 0;
  const next = (): Reply | undefined => {
    const end = text.indexOf('\r\n', at);
    if (end < 0) return undefined;
    const [type, line] = [text[at], text.slice(at + 1, end)];
    const length = Number(line);
    at = end + 2;
    if (type !== '$' && type !== '*') return type === '-' ? new Error(line) : line;
    if (!(length >= 0)) return null;
    if (type === '$') return (at += length + 2) > text.length ? undefined : text.slice(end + 2, at - 2);
    const elements: Reply[] = [];
    while (elements.length < length) {
      const element = next();
      if (element === undefined) return undefined;
      elements.push(element);
    }
    return elements;
  };
  const replies: Reply[] = [];
  for (let start = 0; ; start = at) {
    const reply = next();
    if (reply === undefined) return { replies, rest: text.slice(start) };
    replies.push(reply);
  }
}
