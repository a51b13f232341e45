// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { TestTask } from '../../../src/core/function-test/run/task.ts';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { keepProjects } from '../node/project.ts';
import { smallRoot } from '../traced/small-root.ts';
import { projectWith } from './project-with.ts';

keepProjects();

const unsupported = await whyNoVirtualTime();

/** Writes a test whose host `box` has a small image as its root, and returns what runs it. It records what is printed at its end. */
function written(options: string, act: string) {
  const folder = projectWith([], {
    'it.test.mjs': `
    import assert from 'node:assert/strict';
    import { test } from 'momus/test';
    test('it', async ({ host, record }) => {
      const box = host('box', { root: './image', ${options} });
      ${act}
      await record('printed', null, () => box.output);
    });`,
  });
  smallRoot(join(folder, 'image'));
  return async (how: Partial<TestTask>) => {
    const task = { file: join(folder, 'it.test.mjs'), test: 'it', seed: 1 };
    const { history, thrown, traced } = await runInWorker({ ...task, ...how });
    const events = [...history];
    const printed = events.find(({ f, type }) => f === 'printed' && type === 'ok')?.value;
    return { events, printed, traced, thrown };
  };
}

test.runIf(unsupported === undefined)(
  'programs of a host run in the image that it has as its root',
  async () => {
    const run = written(
      '',
      `await box.start('sh', '-c', 'cat /etc/hostname /etc/image; echo $PATH > /etc/image');
    await box.start('cat', '/etc/image');
    await assert.rejects(box.start('node'), /there is no program "node" in .*image, which is the root of the host/);
    assert.throws(() => host('box', { root: '.' }), /box has another root already/);
    await host('other').start('sh', '-c', 'ls /etc/image || true');
    assert.match(host('other').output, /No such file/);`,
    );
    const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
    const first = await run({ traced: 'as needed' });
    expect(first).toMatchObject({ printed: `box\nsmall\n${PATH}\n`, thrown: undefined });
    expect(await run({ traced: first.traced as TestTask['traced'] })).toEqual(first);
    expect(await run({ world: 'virtual' })).toMatchObject({ printed: first.printed, thrown: undefined });
  },
);

test.runIf(unsupported === undefined)(
  'all runs begin after the first start of a program that is kept',
  async () => {
    const run = written(
      `keep: '/data'`,
      `await box.start('sh', '-c', 'mkdir -p /data/by; cat /data/by/* || { echo kept > /data/by/first; echo made; }');`,
    );
    for (const seed of [1, 2])
      expect(await run({ seed, traced: 'as needed' })).toMatchObject({ printed: 'kept\n' });
  },
);

test('a root is refused where all programs are simulated', async () => {
  const { thrown } = await written('', '')({});
  expect(thrown?.message).toContain('leave out --world sim');
});
