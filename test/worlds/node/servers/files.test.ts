// @module-tag slow
// Which files leave a run in virtual time.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { missingLogsIn } from '../../../../src/worlds/servers/kept-logs.ts';
import { temporaryFolder } from '../../../histories/temporary.ts';
import { TRACING } from '../../../suite/requirements.ts';
import { keyValueSystem } from './key-value.ts';
import { runServers } from './run-servers.ts';

const temporary = temporaryFolder();
const SHORT = { rate: 10, timeLimit: 1e9, settle: 0, recovery: 0 };

for (const world of ['sim', 'virtual'] as const)
  test.runIf(world === 'sim' || TRACING.isMet())(`logs(node) keeps files in the ${world} world`, async () => {
    const onWrite = `fs.mkdirSync('profiles', { recursive: true });
      fs.writeFileSync('profiles/cpu', Buffer.from([0, 255]));
      fs.writeFileSync(__dirname + '/server.log', 'a log')`;
    const more = `logs: ({ home }) => [home + '/profiles', home + '/missing', import.meta.dirname + '/server.log'],`;
    const folder = temporary(world);
    await runServers(keyValueSystem({ onWrite, more }), '', { ...SHORT, world }, { folder });
    const logs = join(folder, 'logs/n1');
    expect(readdirSync(logs).sort()).toEqual(['2-server.log', 'missing-logs.txt', 'profiles', 'server.log']);
    expect(missingLogsIn(folder)[0]).toMatch(/^logs\(n1\) names \S+\/missing, which was missing/);
    expect([...readFileSync(join(logs, 'profiles/cpu'))]).toEqual([0, 255]);
    expect(readFileSync(join(logs, '2-server.log'), 'utf8')).toBe('a log');
  });

const writingTo = (directory: string) =>
  keyValueSystem({
    imports: "import { writeFileSync } from 'node:fs'; import { tmpdir } from 'node:os';",
    more: `integrity: { save: { about: 'saves', async check() {
      try { writeFileSync(${directory} + '/saved.txt', 'x'); } catch {}
      return null;
    } } },`,
  });

test('a module that writes to its project is rejected, but it may write temporary files', async () => {
  await expect(runServers(writingTo('import.meta.dirname'), '', SHORT)).rejects.toThrow(
    /the module writes \S+saved\.txt, but in virtual time/,
  );
  expect((await runServers(writingTo('tmpdir()'), '', SHORT)).outcome.valid).toBe(true);
});
