// @module-tag slow
import { describe, expect, test } from 'vitest';
import type { ScriptedFault } from '../../../src/core/spec/script.ts';
import { TRACING } from '../../suite/requirements.ts';
import { keepProjects } from '../node/project.ts';
import { keyValueSystem } from '../node/servers/key-value.ts';
import { runServers } from '../node/servers/run-servers.ts';

keepProjects();

/** Runs a server beside a shell, whose child runs `child` after a second. The shell then runs `parent`. */
async function run(
  child: string,
  parent = 'echo reaped; sleep 1000',
  more = '',
  faults: ScriptedFault[] = [],
  script = `sleep 1; sh -c "$0"; ${parent}`,
) {
  const shell = ['sh', '-c', script, child];
  const processes = `processes: ({ data }) => [
    { name: 'server', command: ['node', fileURLToPath(new URL('server.cjs', import.meta.url))], env: { DATA: data } },
    { name: 'helper', command: ${JSON.stringify(shell)} },
  ], ${more}`;
  const input = { world: 'virtual', rate: 4, timeLimit: 1.6e9, settle: 0, script: { faults } } as const;
  const { found, noticed } = await runServers(keyValueSystem({ more: processes }), '', input);
  return { found, events: noticed.filter(({ f }) => f.startsWith('process/')) };
}

describe.runIf(TRACING.isMet())('a child process of a traced server', () => {
  test('is reported with its last words if it aborts, unless the system permits that', async () => {
    const child = 'echo PANIC: no checkpoint; kill -ABRT $$';
    const { found, events } = await run(child);
    expect(found).toEqual(['crashed']);
    expect(events[0]!.error).toBe('a child process was ended by SIGABRT: PANIC: no checkpoint');
    const permitted = await run(
      child,
      undefined,
      'mayEnd: [{ says: /no checkpoint/, because: "by design" }],',
    );
    expect(permitted).toMatchObject({ found: [], events: [{ value: { expected: 'by design' } }] });
  });

  test('is reported if it crashes in the last moment of the run', async () => {
    const script =
      'until [ -e /node/home/go ]; do sleep 0.02; done; sh -c "$0"; touch /node/home/done; sleep 1000';
    const wait = JSON.stringify([
      'sh',
      '-c',
      'touch /node/home/go; until [ -e /node/home/done ]; do sleep 0.001; done',
    ]);
    const check = `integrity: { last: { about: '', check: (_, cluster) => cluster.run('n1', ${wait}).then(() => null) } },`;
    expect((await run('kill -SEGV $$', '', check, [], script)).found).toEqual(['crashed']);
  });

  test('may fail or be killed', async () => {
    expect(await run('(exit 139); sh -c "kill -TERM \\$\\$"; kill -KILL $$')).toEqual({
      found: [],
      events: [],
    });
  });
});
