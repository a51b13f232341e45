// @module-tag slow
// @module-tag gate
// Runs of the last release. Until the semantics version is raised, they also guard against a change to what a seed does.
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { anomalyKinds } from '../../src/core/spec/outcome.ts';
import { earlierReleaseOf, openRun } from '../../src/store/recorded-run.ts';
import { whyNoVirtualTime } from '../../src/worlds/traced/support.ts';
import { jsonAt, keepWarm } from '../suite/warm-commands.ts';
import { canBuild, compile } from '../worlds/traced/behaviours/build.ts';
import { copyOf, LAST_RELEASE, STORES } from './copy-of.ts';

// The test did not see this variable when it was recorded, so a replay must hide it.
keepWarm({ LINES_LABEL: 'set' });

const canTrace = (await whyNoVirtualTime()) === undefined && canBuild;

describe.each([
  'raft-1',
  'eventual-kv-1',
  'counters-1',
  'gossip-4',
  'primary-2',
  'primary-4',
  'shards-1',
  'shards-4',
  'shards-5',
  'wallet.test-files-1',
  'traced.test-cluster-1',
  'traced.test-lines-1',
  'traced.test-lines-2',
])(`the run %s of ${LAST_RELEASE}`, (id) => {
  const isTraced = id.startsWith('traced.test-lines');
  test.runIf(canTrace || !isTraced)('replays with its verdict', async () => {
    const stored = openRun(join(STORES, LAST_RELEASE, 'store/runs', id));
    const project = copyOf(LAST_RELEASE);
    if (isTraced)
      compile(join(project, 'append.c'), join(project, 'append'), [
        '-static',
        '-nostdlib',
        '-fno-stack-protector',
      ]);
    const [result] = await jsonAt(project, 'replay', id, '--runs', '0', '--store', 'store');
    // The test `lines` checks nothing.
    expect(result).toMatchObject({ valid: isTraced ? 'unknown' : stored.valid, repeats: true });
    expect(anomalyKinds(result)).toEqual(stored.anomalies);
    // Node.js programs replay on the same major version only.
    const isSameNode = stored.record!.node.split('.')[0] === process.version.split('.')[0];
    if (isSameNode && earlierReleaseOf(stored) === undefined)
      expect(result).toMatchObject({ same: true, fingerprint: stored.record!.fingerprint });
  });
});
