// @module-tag slow
// @module-tag traced
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { blindSpotsIn } from '../../../checkers/blind-spot.ts';
import type { ScriptedFault } from '../../../src/core/spec/script.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { keepProjects, project } from '../node/project.ts';
import { runServers } from '../node/servers/run-servers.ts';
import { canBuild, compile } from '../traced/behaviours/build.ts';

keepProjects();

const canRun = canBuild && (await whyNoVirtualTime()) === undefined;

const FAULTS = {
  EIO: { at: SECOND, kind: 'disk/eio', node: 'n1', probability: 1 },
} as const;

/** Runs the server under a shell script, in which SERVER is its command. */
function run(mode: string, fault: ScriptedFault, script = 'SERVER; exit $?') {
  const program = compile(join(import.meta.dirname, 'asserting-server.c'), join(project({}), 'server'), [
    '-pthread',
  ]);
  return runServers(join(import.meta.dirname, 'stopping-server.mjs'), '', {
    world: 'virtual',
    rate: 20,
    timeLimit: 2 * SECOND,
    systemParameters: { script: script.replace('SERVER', `${program} ${mode} $0`) },
    script: { faults: [fault] },
  });
}

test.runIf(canRun).each([
  ['immediate', 'EIO', [], []],
  ['later', 'EIO', ['crashed'], []],
  ['stored', 'EIO', [], ['rc == 0']],
  ['handed', 'EIO', [], ['rc == 0']],
  ['unusual', 'EIO', [], ['outcome == 0']],
] as const)(
  'the assertion "%s" after %s has the anomalies %j and the blind spots %j',
  async (mode, fault, anomalies, shown) => {
    const { found, outcome, noticed } = await run(mode, FAULTS[fault]);
    const spots = outcome.verdicts.flatMap(blindSpotsIn).filter(({ name }) => name === 'excused-assertion');
    expect(noticed.map(({ f }) => f)).toContain('process/exit');
    expect(found).toEqual(anomalies);
    expect(spots.map(({ text }) => text)).toEqual(shown.map((text) => expect.stringContaining(text)));
  },
);

test.runIf(canRun).each([
  ['hangs', 'SERVER; :', ['hung-shutdown']],
  ['exits', '(SERVER; :); :', []],
])('a server that %s under the wrapper %j has the anomalies %j', async (mode, script, anomalies) => {
  const { found } = await run(mode, { at: SECOND, kind: 'maintenance/restart', node: 'n1' }, script);
  expect(found).toEqual(anomalies);
});
