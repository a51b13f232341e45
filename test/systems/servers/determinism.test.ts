// @module-tag slow
// @module-tag randomized
import { execFile } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type PlainParameters, readPlainParameters } from '../../../src/core/spec/plain-parameters.ts';
import { deploy } from '../../../src/core/world/deploy.ts';
import { linuxSystems } from '../../../src/systems/servers/registry.ts';
import { locateBinary } from '../../../src/worlds/local/programs/required.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { EFFORT } from '../../effort.ts';

const MOMUS = join(import.meta.dirname, '../../../bin/momus.mjs');
const canTrace = (await whyNoVirtualTime()) === undefined;

/** Each registered system with its defaults, and the configurations that start other servers. */
const CASES: readonly (readonly [title: string, name: string, parameters: PlainParameters])[] = [
  ...Object.keys(linuxSystems).map((name) => [name, name, {}] as const),
  ['patroni', 'postgres', { replication: 'async' }],
];

/** The number of nodes to try, if the system allows it. */
const NODES = EFFORT > 1 ? 3 : 2;

/** A small cluster of a system, and the programs that it lacks on this machine. */
function needsOf(name: string, given: PlainParameters) {
  const system = linuxSystems[name]!;
  const parameters = readPlainParameters(system.parameters, given, name);
  const workload = Object.keys(system.serves)[0]!;
  const { kind, deployment } = deploy(system, { workload, bugs: new Set(), parameters });
  if (kind === 'programs') throw new Error(`${name} has no servers`);
  const { min, max } = deployment.nodes;
  const missing = (deployment.requires ?? []).filter((one) => locateBinary(one) === null);
  return { nodes: Math.min(max, Math.max(min, NODES)), missing: missing.map(({ binary }) => binary) };
}

function verify(flags: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    const args = [MOMUS, 'test', ...flags, '--verify-determinism'];
    execFile(process.execPath, args, { cwd: tmpdir() }, (_, stdout, stderr) => resolve(stdout + stderr));
  });
}

describe.runIf(canTrace)('the first run in a process equals the second, and a run in a fresh process', () => {
  for (const [title, name, parameters] of CASES)
    test(title, { timeout: 1_800_000, tags: ['nightly'] }, async ({ skip }) => {
      const { nodes, missing } = needsOf(name, parameters);
      if (missing.length > 0) skip(`not installed: ${missing.join(', ')}`);
      const output = await verify([
        ...[name, '--world', 'virtual', '--nodes', String(nodes), '--seed', '1'],
        ...Object.entries(parameters).flatMap(([key, value]) => ['--param', `${key}=${value}`]),
        ...['--nemesis', 'pause:interval=500ms,duration=200ms', '--rate', '20'],
        ...['--time-limit', '1s', '--settle', '0s'],
      ]);
      expect(output).toContain('deterministic: three runs of seed 1 agree');
    });
});
