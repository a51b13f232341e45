import { writeFileSync } from 'node:fs';
import { describe, expect, test, vi } from 'vitest';
import { cellId } from '../../../src/core/spec/campaign/cell-id.ts';
import { formatSpec, isSameSpec, plainSpec } from '../../../src/core/spec/file/format.ts';
import { readSpecFile } from '../../../src/core/spec/file/read-spec.ts';
import { withStoredSemantics } from '../../../src/core/spec/file/unversioned-spec.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { testArguments } from '../../../src/core/spec/short-form.ts';
import { NEWEST, NEWEST_SEMANTICS, semanticsOf } from '../../../src/core/world/semantics.ts';
import { readChunk, sentChunk } from '../../../src/run/campaign/queue/messages.ts';
import { registry } from '../../../src/run/registry.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const FUNCTION_TEST = 'system: ./a.test.mjs\nworkload: a\nseed: 1\ntimeLimit: 1h\nworld: sim\n';

const temporary = temporaryFolder();

const raft = (semantics?: number) => resolveSpec({ system: 'raft', seed: 1, semantics }, registry);

function read(text: string) {
  const file = temporary('spec.yaml');
  writeFileSync(file, text);
  return readSpecFile(file).data;
}

describe('the version of a spec', () => {
  test('is the newest for a new run, and is written into files and JSON', () => {
    const { spec } = raft();
    expect(plainSpec(spec).semantics).toBe(NEWEST_SEMANTICS);
    expect(read(formatSpec(spec)).semantics).toBe(NEWEST_SEMANTICS);
    expect(semanticsOf(spec)).toEqual(NEWEST);
  });

  test.each([
    ['a stored run', `# formatVersion: 1\n${FUNCTION_TEST}`],
    ['a saved regression', `${FUNCTION_TEST}anomalies: [stale-read]\n`],
  ])('is 1 for %s of an earlier release', (_, text) => {
    expect(read(text).semantics).toBe(1);
  });

  test('is left open by a hand-written file', () => {
    expect(read('system: etcd\nworld: virtual\nseed: 1\n')).not.toHaveProperty('semantics');
  });

  test('is left open by a hand-written file with all the usual settings', () => {
    const text =
      'system: etcd\nworkload: register\nworld: virtual\nnodes: 1\ntimeLimit: 1s\nnemeses: []\nseed: 1\n';
    expect(read(text)).not.toHaveProperty('semantics');
  });

  test.each([
    [
      'a complete function test',
      { system: './a.test.mjs', workload: 'a', seed: 1, timeLimit: 1e9, world: 'sim' },
    ],
    ['an edited regression', { system: 'raft', seed: 1, anomalies: ['stale-read'] }],
  ] as const)('is 1, with a warning, for %s, which may be handwritten', (name, spec) => {
    const warn = vi.fn();
    expect(withStoredSemantics(spec, temporary(name), '', warn).semantics).toBe(1);
    expect(warn).toHaveBeenCalledExactlyOnceWith(
      expect.stringContaining(`add "semantics: ${NEWEST_SEMANTICS}"`),
    );
  });

  test('is rejected if it is too new, whatever else the file says', () => {
    const semantics = NEWEST_SEMANTICS + 1;
    const message = `semantics: version ${semantics} needs a newer Momus`;
    expect(() => read(`system: raft\nsemantics: ${semantics}\nnewSetting: 1\n`)).toThrow(message);
    expect(() => raft(semantics)).toThrow(message);
  });

  test.each(['0', '1.5'])('cannot be %s', (version) => {
    expect(() => read(`system: raft\nsemantics: ${version}\n`)).toThrow('expected a version from 1 to');
  });
});

describe('an older version', () => {
  test('is named in replay commands', () => {
    expect(testArguments(raft(1)).join(' ')).toContain('--semantics 1');
    expect(testArguments(raft())).not.toContain('--semantics');
  });

  test('is a different campaign cell', () => {
    const idOf = (semantics?: number) => cellId({ resolved: raft(semantics), explored: false });
    expect(idOf(1)).not.toBe(idOf());
  });

  test('reaches the workers of a queue', () => {
    for (const { spec } of [raft(1), raft()]) {
      const sent = sentChunk({ cell: 'a', spec, seeds: [1], untilInvalid: false });
      expect(readChunk(JSON.parse(JSON.stringify(sent))).spec.semantics).toBe(spec.semantics);
    }
  });

  test('is not saved twice because the first file lacks the field', () => {
    const text = formatSpec(raft(1).spec);
    const earlier = text.replace('semantics: 1\n', '');
    expect(isSameSpec(earlier, text)).toBe(true);
    expect(isSameSpec(earlier, formatSpec(raft().spec))).toBe(false);
  });
});

test('the setting that marks the first releases applies to version 1 only', () => {
  const early = { written: true, looks: 'timed' } as const;
  expect(semanticsOf({ ...early, semantics: 1 })).toMatchObject({ timedLogging: true, ignoresShell: true });
  expect(semanticsOf({ ...early, semantics: 2 })).toMatchObject({ timedLogging: false, ignoresShell: false });
});
