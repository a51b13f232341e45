// @module-tag slow
// @module-tag serial
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runInWorker } from '../../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { whyNoVirtualTime } from '../../../../src/worlds/traced/support.ts';
import { filesOf, textOf } from '../../../docs/page.ts';
import { nightlyUnless } from '../../../suite/tags.ts';
import { projectWith } from '../project-with.ts';

const PROGRAMS: Record<string, string> = {
  ...filesOf('docs/record-from-any-language.md'),
  'client.go': textOf('examples/record/client.go'),
  'Client.java': textOf('examples/record/Client.java'),
};

/** For each client its language, what builds it, and what runs it. */
const CLIENTS = [
  ['client.py', 'python3 --version', 'true', ['python3', 'client.py']],
  ['client.sh', 'curl --version', 'true', ['sh', 'client.sh']],
  ['client.go', 'go version', 'CGO_ENABLED=0 go build client.go', ['./client']],
  ['Client.java', 'javac --version', 'javac Client.java', ['java', 'Client']],
] as const;

const unsupported = await whyNoVirtualTime();
const runs = (command: string, cwd?: string) => spawnSync('sh', ['-c', command], { cwd }).status === 0;

for (const [name, needs, build, command] of CLIENTS)
  test(`${name} of the docs takes part in a test`, nightlyUnless(name === 'client.py'), async ({ skip }) => {
    skip(
      unsupported !== undefined || !runs(needs),
      `${needs} fails here, or the virtual world: ${unsupported}`,
    );
    const file = 'it.test.mjs';
    const folder = projectWith([], {
      ...PROGRAMS,
      [file]: `
import { test } from 'momus/test';
test('it', async ({ host }) => {
  await host('tickets').start('tickets.mjs');
  await host('ann').run(...${JSON.stringify(command)});
});`,
    });
    expect(PROGRAMS[name]).toBeDefined();
    expect(runs(build, folder)).toBe(true);
    const { history, thrown } = await runInWorker({
      ...{ file: join(folder, file), test: 'it', seed: 1, traced: 'as needed' },
    });
    expect(thrown).toBeUndefined();
    const answers = Array.from({ length: history.length }, (_, i) => history.op(i))
      .filter(({ type, f }) => type === 'ok' && f === 'generate')
      .map(({ value }) => value);
    expect(answers).toEqual([1, 2, 3, 4, 5]);
  });
