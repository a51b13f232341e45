import type { Redis } from 'ioredis';
import { fieldsOf } from './commands.ts';

/** The settings that native runs never draw, by the reason. */
const EXCLUDED = [
  // They waive durability, or let the server drop data.
  /^append(only|fsync)$|no-appendfsync|maxmemory|^aof-(load|disable)|^import-mode|duration|^shutdown|^rdb-del/,
  // They change how the server is reached, or use something outside its directory.
  /port$|bind|^tls|^rdma|^tcp|mptcp|^cluster|socket|daemonize|supervised|protected|^enable-|log(?!-size)|^oom|thp|numa/,
  // They make the server reject valid requests, or close connections.
  /^(maxclients|databases)$|^min-(replicas|slaves)|^(slave|replica)-(?!lazy)|buffer|^proto-|timeout|time-limit|^busy-|^max-new/,
  // They slow the server down on purpose, or spend CPU time while it is idle.
  /delay|period|watchdog|^hz$|^io-threads|^repl-diskless-sync-max/,
];

/** The values for a numeric setting. Small limits make a few elements change their encoding. */
const NUMBERS = [0, 1, 2, 3, 8, 100, 4_096];

/** `CONFIG GET` does not list the values of an enumeration. */
const ENUMERATIONS: Readonly<Record<string, readonly string[]>> = {
  'repl-diskless-load': ['on-empty-db', 'swapdb'],
  'sanitize-dump-payload': ['yes', 'clients'],
  'list-max-listpack-size': ['-1', '-5'],
};

/** Lists the server's flags and numeric settings, each with the values that the server accepts and does not have by default. */
export async function readSettings(redis: Redis): Promise<Record<string, string[]>> {
  const settings: Record<string, string[]> = {};
  const current = Object.entries(fieldsOf(await redis.call('CONFIG', 'GET', '*'))) as [string, string][];
  // The server lists them in the order of a hash table. The other names are former names of the same settings.
  for (const [name, value] of current.sort(([a], [b]) => (a < b ? -1 : 1))) {
    const isAlias = current.some(
      ([other]) => other !== name && other === name.replace('ziplist', 'listpack'),
    );
    if (isAlias || EXCLUDED.some((pattern) => pattern.test(name))) continue;
    const ofType = /^(yes|no)$/.test(value)
      ? ['yes', 'no']
      : /^-?\d+$/.test(value)
        ? NUMBERS.map(String)
        : [];
    const accepts = (candidate: string) =>
      redis.call('CONFIG', 'SET', name, candidate).then(Boolean, () => false);
    const values: string[] = [];
    for (const candidate of new Set([...ofType, ...(ENUMERATIONS[name] ?? [])]))
      if (candidate !== value && (await accepts(candidate))) values.push(candidate);
    if (values.length === 0) continue;
    await accepts(value);
    settings[name] = values;
  }
  return settings;
}
