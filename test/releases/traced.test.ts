// @module-tag slow
// @module-tag gate

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { openRun } from '../../src/store/recorded-run.ts';
import { whyNoVirtualTime } from '../../src/worlds/traced/support.ts';
import { momus } from '../cli/momus.ts';
import { IS_GATE, nightlyUnless, otherMachineUnless } from '../suite/tags.ts';
import { jsonAt, keepWarm } from '../suite/warm-commands.ts';
import { canBuild, compile } from '../worlds/traced/behaviours/build.ts';
import { copyOf } from './copy-of.ts';

// The test did not see this variable when it was recorded, so a replay must hide it.
keepWarm({ LINES_LABEL: 'set' });

const RELEASES = [
  { release: '0.2.0-7107256', semantics: 1 },
  { release: '0.3.0', semantics: 5 },
  { release: '0.4.0', semantics: 6 },
  { release: '0.5.0', semantics: 7 },
  { release: '0.6.0', semantics: 8 },
  { release: '0.7.0', semantics: 9 },
  { release: '0.8.0', semantics: 10 },
];

const RUNS = [
  { name: 'a run with a program traced beside simulated ones', id: 'traced.test-lines-1', isTraced: true },
  { name: 'a run with --world virtual', id: 'traced.test-lines-2', isTraced: true },
  { name: 'a spec outside its store', id: 'traced.test-lines-2', isTraced: true, isSaved: true },
  { name: 'a run with a built-in cluster', id: 'traced.test-cluster-1' },
];

/** CI replays one run of each release, which covers every kind of run. The gate and the nightly tier replay all. */
function runsInCi(release: string, runIndex: number): boolean {
  return RELEASES.findIndex((entry) => entry.release === release) % RUNS.length === runIndex;
}

const canTrace = (await whyNoVirtualTime()) === undefined && canBuild;

function buildAppend(folder: string): void {
  compile(join(folder, 'append.c'), join(folder, 'append'), ['-static', '-nostdlib', '-fno-stack-protector']);
}

describe.each(RELEASES)('release $release', ({ release, semantics }) => {
  for (const [i, { name, id, isTraced, isSaved }] of RUNS.entries())
    describe.runIf(canTrace || !isTraced)(name, nightlyUnless(IS_GATE || runsInCi(release, i)), () => {
      const stored = join(import.meta.dirname, 'stores', release, 'store/runs', id);
      const { fingerprint, node } = openRun(stored).record!;
      let replayed: unknown;

      beforeEach(async () => {
        if (replayed !== undefined) return;
        const folder = copyOf(release);
        if (isTraced) buildAppend(folder);
        if (isSaved) cpSync(join(stored, 'spec.yaml'), join(folder, 'lines.yaml'));
        const target = isSaved ? ['lines.yaml'] : [id, '--store', 'store'];
        [replayed] = await jsonAt(folder, 'replay', ...target);
      });

      test('replays with its verdict and semantics', () => {
        expect(replayed).toMatchObject({
          valid: true,
          spec: { semantics },
          ...(!isSaved && { repeats: true }),
        });
      });

      // The test itself is a Node.js program, and these replay on the same major version only.
      const isSameNode = node.split('.')[0] === process.version.split('.')[0];
      test('replays with its fingerprint', otherMachineUnless(isSameNode), () => {
        expect(replayed).toMatchObject({ fingerprint, ...(!isSaved && { same: true }) });
      });
    });

  // Its replay depends on the build of etcd.
  test('a run with servers in the virtual world is shown', async () => {
    const { code, out } = await momus('show', 'etcd-1', '--json', '--store', join(copyOf(release), 'store'));
    expect(code).toBe(0);
    expect(JSON.parse(out)).toMatchObject({ valid: true, spec: { system: 'etcd', world: 'virtual' } });
  });
});
