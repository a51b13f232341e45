import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { formatSpec } from '../../../src/core/spec/file/format.ts';
import { readSpecFile } from '../../../src/core/spec/file/read-spec.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { earlierRelease, SEMANTICS } from '../../../src/core/world/semantics.ts';
import { registry } from '../../../src/run/registry.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const temporary = temporaryFolder();

const raft = (settings = {}) => resolveSpec({ system: 'raft', seed: 1, ...settings }, registry).spec;

function read(text: string) {
  const file = temporary('spec.yaml');
  writeFileSync(file, text);
  return readSpecFile(file).data;
}

test('a new run has the stamp of this release, whatever its spec says', () => {
  expect(read(formatSpec(raft())).semantics).toBe(SEMANTICS);
  expect(raft(read('semantics: 1\nlooks: timed\n'))).toEqual(raft());
});

test('a saved failure keeps the stamp of the release that recorded it', () => {
  expect(read(formatSpec(raft(), { anomalies: ['lost'], semantics: 7 })).semantics).toBe(7);
});

test('every earlier stamp names a release', () => {
  expect([earlierRelease(), earlierRelease(SEMANTICS)]).toEqual([undefined, undefined]);
  expect([earlierRelease(1), earlierRelease(1, '0.1.0')]).toEqual(['Momus before 0.3.0', 'Momus 0.1.0']);
  for (let stamp = 5; stamp < SEMANTICS; stamp++) expect(earlierRelease(stamp)).toMatch(/^Momus \d/);
});

test('a later stamp is rejected, whatever else the file says', () => {
  expect(() => read(`system: raft\nsemantics: ${SEMANTICS + 1}\nnewSetting: 1\n`)).toThrow(
    `semantics: version ${SEMANTICS + 1} needs a newer Momus`,
  );
});

test.each(['0', '1.5'])('the stamp cannot be %s', (stamp) => {
  expect(() => read(`system: raft\nsemantics: ${stamp}\n`)).toThrow('expected a version from 1 to');
});
