// @module-tag slow
// @module-tag traced
import { describe, expect, test } from 'vitest';
import type { ScriptedFault } from '../../../../src/core/spec/script.ts';
import { GCC, TRACING } from '../../../suite/requirements.ts';
import { keepProjects, project } from '../../node/project.ts';
import { keyValueSystem } from '../../node/servers/key-value.ts';
import { runServers } from '../../node/servers/run-servers.ts';
import { build } from '../behaviours/build.ts';

keepProjects();

const RESTART: ScriptedFault[] = [
  { at: 1.5e9, kind: 'process/kill', node: 'n1' },
  { at: 1.6e9, kind: 'process/start', node: 'n1' },
];

describe.runIf(TRACING.isMet() && GCC.isMet())('a traced server', () => {
  async function run(mode: string, faults: ScriptedFault[]) {
    const program = build('server', project({ 'package.json': '{}' }), import.meta.dirname);
    const more = `processes: ({ data }) => [{ name: 'server', command: [${JSON.stringify(program)}, '${mode}', data] }],
      newClient: ((registers) => ({ nodes: [{ address }] }) => ({
        async open() {},
        invoke: ({ f, key, value }) => fetch('http://' + address + ':8080/').then(
          () => {
            if (f === 'write') registers.set(key, value);
            return { type: 'ok', value: registers.get(key) ?? null };
          },
          () => ({ type: 'fail', error: 'refused' })),
        async close() {},
      }))(new Map()),`;
    const input = { world: 'virtual', rate: 10, timeLimit: 2e9, recovery: 0, script: { faults } } as const;
    const { outcome, found } = await runServers(keyValueSystem({ more }), '', input);
    return {
      found,
      valid: outcome.valid,
      anomaly: outcome.verdicts.flatMap(({ anomalies }) => anomalies)[0],
    };
  }

  test('is found deadlocked before a kill erases the deadlock, with its stacks', async () => {
    const { found, anomaly } = await run('deadlock', RESTART);
    expect(found).toEqual(['deadlock']);
    expect(anomaly).toMatchObject({
      subtype: 'compact',
      message: expect.stringContaining('all threads wait'),
    });
    expect(anomaly!.stack!.join('\n')).toContain('update in server');
  });

  test('is found deadlocked while another thread still runs, although a fault prevents a probe before the kill', async () => {
    const drift: ScriptedFault = { at: 0.1e9, kind: 'clock/drift', node: 'n1', ppm: 1 };
    const { found, anomaly } = await run('partial-deadlock', [drift, ...RESTART]);
    expect([found, anomaly!.message]).toEqual([['deadlock'], expect.stringContaining('2 threads wait')]);
  });

  test('is found unresponsive at the end of the run', async () => {
    const { found, anomaly } = await run('hang', []);
    expect(found).toEqual(['unresponsive']);
    expect(anomaly!.stack![0]).toMatch(/\[in (pause|ppoll)\]/);
  });

  test('may be slow', async () => {
    expect(await run('slow', RESTART)).toMatchObject({ found: [], valid: true });
  });
});
