import { expect, test } from 'vitest';
import { unexpectedExit } from '../../../src/worlds/servers/unexpected-exit.ts';

const frames = (...names: string[]) =>
  names.map((name) => `redis-server *:6379(${name}+0x33)[0x5555555cdcd3]`);

test.each([
  [
    [
      "1:M 05 Jan 2026 09:00:00.116 # ==> db.c:210 'de != NULL' is not true",
      ...frames('_serverAssert', 'dbAdd'),
    ],
    "assertion failed: db.c:210 'de != NULL' is not true, in dbAdd",
  ],
  [
    [
      '1:M 05 Jan 2026 09:00:00.116 # Redis 8.8.0 crashed by signal: 11, si_code: 1',
      ...['7 bio_aof', ...frames('bioProcessBackgroundJobs')],
      ...['1 redis-server *', ...frames('lpGet', 'call')],
    ],
    'crashed by signal: 11, in lpGet',
  ],
])('the cause of a crash is read from the bug report of Redis: %#', (lines, error) => {
  const log = ['=== REDIS BUG REPORT START: Cut & paste ===', ...lines, 'Suspect RAM error?'].join('\n');
  expect(unexpectedExit({ process: 'redis', code: 139, signal: null }, log)).toMatchObject({ error });
});
