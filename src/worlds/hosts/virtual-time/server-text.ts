import { versionOf } from '../../traced/platform.ts';
import type { StartedServer } from './launcher.ts';

/** Names of servers as people write them, by their programs. */
const TITLES: Readonly<Record<string, string>> = {
  postgres: 'PostgreSQL',
  'redis-server': 'Redis',
  mosquitto: 'Mosquitto',
};

/** Names a server with its version: `PostgreSQL 15.18`. */
export function serverText(server: StartedServer): string {
  if (typeof server === 'string') return server;
  // Without what a distribution adds.
  const [version = ''] = /^\d+(\.\d+)*/.exec(versionOf(server)) ?? [];
  return `${TITLES[server.binary] ?? server.binary} ${version}`.trimEnd();
}
