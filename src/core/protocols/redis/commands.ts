// Describes Redis commands as calls.

import { createHash } from 'node:crypto';
import { maskGenerated } from '../../world/sites.ts';
import { type Access, ANYTHING, type Call } from '../call.ts';
import { decoded, displayed } from './text.ts';

/** A command. The name is in upper case, and the arguments are in Latin-1. */
export interface Command {
  readonly name: string;
  readonly args: readonly string[];
}

let table: typeof import('@ioredis/commands');

/** Loads the flags and key positions of the commands. */
export async function loadCommands(): Promise<void> {
  table ??= await import('@ioredis/commands');
}

/** Commands that manage the connection or the server, or prepare scripts. Several of them carry passwords. */
const NOT_CALLS = new Set(
  `ACL ASKING AUTH BGREWRITEAOF BGSAVE CLIENT CLUSTER COMMAND COMMANDLOG CONFIG DISCARD ECHO EXEC FUNCTION HELLO INFO LASTSAVE LATENCY
  LOLWUT MEMORY MODULE MULTI PING PUBSUB QUIT READONLY READWRITE REPLCONF RESET ROLE SAVE SCRIPT SELECT SENTINEL SLOWLOG TIME UNWATCH
  WAIT WAITAOF`.split(/\s+/),
);

const SCRIPT = /^(EVAL|EVALSHA|FCALL)(_RO)?$/;
const CHANNEL = /^[PS]?(PUBLISH|(UN)?SUBSCRIBE)$/;
/** Commands whose first argument is a subcommand, and whose second is the key. */
const CONTAINER = /^(XGROUP|XINFO|OBJECT)$/;
/** The common read-only commands of modules, which the table lacks. */
const MODULE_READ =
  /^(JSON\.(M?GET|TYPE|(STR|ARR|OBJ)LEN|OBJKEYS)|FT\.(SEARCH|AGGREGATE|INFO)|[BC]F\.M?EXISTS|TS\.M?(GET|(REV)?RANGE))$/;
/** Commands whose effect and reply do not depend on the previous value. */
const OVERWRITE = /^(P?SETEX|MSET|HMSET)$/;

/** The name of `SELECT` as a Lua string, and its argument if that is a literal. */
const SELECT_IN_SCRIPT = /['"]select['"](?:\s*,\s*['"]?(\d+)['"]?\s*\))?/gi;
const DEFAULT_DATABASES = Array.from({ length: 16 }, (_, i) => String(i));

const MAX_ARGUMENTS = 20;
const MAX_COMMANDS = 20;

/** Whether a command uses the data of the server. */
export function isCall({ name, args }: Command): boolean {
  return !NOT_CALLS.has(name) && !(CHANNEL.test(name) && args[0] === '__sentinel__:hello');
}

/** The source of the script that a command runs or loads. Empty for other commands. */
function scriptOf({ name, args }: Command): string {
  if (/^EVAL(_RO)?$/.test(name)) return args[0] ?? '';
  return /^(SCRIPT|FUNCTION)$/.test(name) ? (args.at(-1) ?? '') : '';
}

export function hasPublishingScript(command: Command): boolean {
  return /['"]s?publish['"]/i.test(scriptOf(command));
}

/** The databases that a script in this command may select. */
export function databasesOfScript(command: Command): string[] {
  const numbers = new Set([...scriptOf(command).matchAll(SELECT_IN_SCRIPT)].map(([, number]) => number));
  return numbers.has(undefined) ? DEFAULT_DATABASES : ([...numbers] as string[]);
}

/** Describes a command outside a transaction. */
export function callOf(command: Command): Call {
  const keys = keysOf(command);
  const { reads, writes } = accessOf(command, keys);
  const lease = leaseOf(command);
  return {
    text: textOf(command),
    pattern: [...verbOf(command), ...new Set(keys.map((key) => maskGenerated(key)))].join(' '),
    reads: [...new Set(reads)],
    writes: [...new Set(writes)],
    locks: lease === undefined ? [] : keys,
    effect: writes.length > 0 ? 'write' : 'none',
    ...(lease !== undefined && { lease }),
  };
}

/** Describes `MULTI`, the queued commands and `EXEC` as one call, which also reads the watched keys. */
export function transactionOf(commands: readonly Command[], watched: readonly string[]): Call {
  const calls = commands.map(callOf);
  const all = (kind: keyof Access) => calls.flatMap((call) => call[kind]);
  const texts = calls.slice(0, MAX_COMMANDS).map(({ text }) => text);
  const lease = calls.find((call) => call.lease !== undefined)?.lease;
  return {
    text: ['MULTI', ...texts, ...(calls.length > MAX_COMMANDS ? ['…'] : []), 'EXEC'].join('; '),
    pattern: ['MULTI', ...new Set(calls.map(({ pattern }) => pattern)), 'EXEC'].join('; '),
    reads: [...new Set([...watched, ...all('reads')])],
    writes: [...new Set(all('writes'))],
    locks: [...new Set(all('locks'))],
    effect: calls.some(({ effect }) => effect === 'write') ? 'write' : 'none',
    ...(lease !== undefined && { lease }),
  };
}

/** The keys or channels that a command names. */
function keysOf({ name, args }: Command): string[] {
  if (CHANNEL.test(name)) return (name.endsWith('PUBLISH') ? args.slice(0, 1) : args).map(decoded);
  if (CONTAINER.test(name) || name.startsWith('JSON.'))
    return args
      .slice(name.includes('.') ? 0 : 1)
      .slice(0, 1)
      .map(decoded);
  if (!table.exists(name.toLowerCase())) return [];
  // The table trusts a count of keys, however large it is.
  const bounded = args.map((arg, i) => (i < 2 && Number(arg) > args.length ? String(args.length) : arg));
  const indexes = table.getKeyIndexes(name.toLowerCase(), bounded) as number[];
  return indexes.filter((i) => i < args.length).map((i) => decoded(args[i]!));
}

function accessOf({ name, args }: Command, keys: readonly string[]): Omit<Access, 'locks'> {
  if (name.endsWith('PUBLISH')) return { reads: [], writes: keys };
  if (CHANNEL.test(name)) return { reads: name === 'PSUBSCRIBE' ? [ANYTHING] : keys, writes: [] };
  const isKnown = table.exists(name.toLowerCase());
  const names = !isKnown || SCRIPT.test(name) || keys.length === 0 ? [ANYTHING] : keys;
  // The patterns of SORT refer to other keys.
  const reads = name.startsWith('SORT') && hasOption(args, 1, /^(BY|GET)$/i) ? [ANYTHING] : names;
  const isReadOnly = isKnown
    ? table.hasFlag(name.toLowerCase(), 'readonly') || /^(WATCH|XINFO|OBJECT)$/.test(name)
    : MODULE_READ.test(name);
  if (isReadOnly || (/^(SORT|GEORADIUS)/.test(name) && !hasOption(args, 1, /^STORE(DIST)?$/i)))
    return { reads, writes: [] };
  if (OVERWRITE.test(name) || (name === 'SET' && !hasOption(args, 2, /^(NX|XX|GET|KEEPTTL|IF\w+)$/i)))
    return { reads: [], writes: names };
  if (/^[SZG]\w+STORE$/.test(name)) return { reads: names.slice(1), writes: names.slice(0, 1) };
  return { reads, writes: names };
}

function hasOption(args: readonly string[], from: number, option: RegExp): boolean {
  return args.slice(from).some((arg) => option.test(arg));
}

function leaseOf({ name, args }: Command): number | undefined {
  if (name !== 'SET' || !hasOption(args, 2, /^NX$/i)) return undefined;
  const at = args.findIndex((arg, i) => i >= 2 && /^[EP]X$/i.test(arg));
  if (at < 0 || !/^\d{1,15}$/.test(args[at + 1] ?? '')) return undefined;
  return Number(args[at + 1]) * (/^EX$/i.test(args[at]!) ? 1_000 : 1);
}

/** The words that say what a command does. A script is named by its hash, whether the client sends the source or the hash. */
function verbOf({ name, args: [first = ''] }: Command): string[] {
  if (CONTAINER.test(name)) return [name, displayed(first.toUpperCase())];
  if (!SCRIPT.test(name)) return [displayed(name)];
  if (name.startsWith('FCALL')) return [name, displayed(first)];
  const hash = name.includes('SHA')
    ? first.toLowerCase()
    : createHash('sha1').update(first, 'latin1').digest('hex');
  return [name.replace('SHA', ''), displayed(hash.slice(0, 12))];
}

function textOf({ name, args }: Command): string {
  const login = name === 'MIGRATE' ? args.findIndex((arg, i) => i >= 5 && /^AUTH2?$/i.test(arg)) : -1;
  const shown = args.slice(0, login < 0 ? MAX_ARGUMENTS : login);
  // A script is more readable without its indentation.
  if (/^EVAL(_RO)?$/.test(name) && shown.length > 0) shown[0] = shown[0]!.replace(/[ \t\r\n]+/g, ' ').trim();
  return [...[name, ...shown].map(displayed), ...(shown.length < args.length ? ['…'] : [])].join(' ');
}
