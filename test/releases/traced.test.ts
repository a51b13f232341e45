// @module-tag slow
// @module-tag gate

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { openRun } from '../../src/store/recorded-run.ts';
import { whyNoVirtualTime } from '../../src/worlds/traced/support.ts';
import { inShell } from '../cli/in-shell.ts';
import { momus } from '../cli/momus.ts';
import { canBuild, compile } from '../worlds/traced/behaviours/build.ts';
import { copyOf } from './copy-of.ts';

const RELEASES = [
  { release: '0.2.0-7107256', semantics: 1 },
  { release: '0.3.0', semantics: 5 },
  { release: '0.4.0', semantics: 6 },
  { release: '0.5.0', semantics: 7 },
  { release: '0.6.0', semantics: 8 },
];

const canTrace = (await whyNoVirtualTime()) === undefined && canBuild;

function buildAppend(folder: string): void {
  compile(join(folder, 'append.c'), join(folder, 'append'), ['-static', '-nostdlib', '-fno-stack-protector']);
}

async function expectSameRun(folder: string, id: string): Promise<void> {
  const { fingerprint, node } = openRun(join(folder, 'store/runs', id)).record!;
  // The test did not see this variable when it was recorded, so a replay must hide it.
  const { text } = await inShell(folder, { LINES_LABEL: 'set' }, 'replay', id, '--json', '--store', 'store');
  const replayed = JSON.parse(text);
  expect(replayed).toMatchObject({ valid: true, repeats: true });
  // The test itself is a Node.js program, and these replay on the same major version only.
  if (node.split('.')[0] === process.version.split('.')[0])
    expect(replayed).toMatchObject({ same: true, fingerprint });
}

describe.each(RELEASES)('release $release', ({ release, semantics }) => {
  test.runIf(canTrace).each([
    ['beside simulated ones', 'traced.test-lines-1'],
    ['with --world virtual', 'traced.test-lines-2'],
  ])('a run with a program traced %s replays with its fingerprint', async (_, id) => {
    const folder = copyOf(release);
    buildAppend(folder);
    await expectSameRun(folder, id);
  });

  test('a run with a built-in cluster replays with its fingerprint', async () => {
    await expectSameRun(copyOf(release), 'traced.test-cluster-1');
  });

  test.runIf(canTrace)(
    'a spec keeps its semantics outside its store, as a saved regression does',
    async () => {
      const folder = copyOf(release);
      buildAppend(folder);
      const stored = join(folder, 'store/runs/traced.test-lines-2');
      cpSync(join(stored, 'spec.yaml'), join(folder, 'lines.yaml'));
      const { text } = await inShell(folder, { LINES_LABEL: 'set' }, 'replay', 'lines.yaml', '--json');
      const { fingerprint, node } = openRun(stored).record!;
      const replayed = JSON.parse(text);
      expect(replayed).toMatchObject({ valid: true, spec: { semantics } });
      if (node.split('.')[0] === process.version.split('.')[0])
        expect(replayed.fingerprint).toBe(fingerprint);
    },
  );

  // Its replay depends on the build of etcd.
  test('a run with servers in the virtual world is shown', async () => {
    const { code, out } = await momus('show', 'etcd-1', '--json', '--store', join(copyOf(release), 'store'));
    expect(code).toBe(0);
    expect(JSON.parse(out)).toMatchObject({ valid: true, spec: { system: 'etcd', world: 'virtual' } });
  });
});
