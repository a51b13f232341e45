import { mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { registry } from '../../src/run/registry.ts';
import { newerRun, RUN_FILE } from '../../src/store/run-folder.ts';
import { Store } from '../../src/store/store.ts';
import { temporaryFolder } from '../histories/temporary.ts';

const temporary = temporaryFolder();
const { spec } = resolveSpec({ system: 'raft', seed: 1 }, registry);

/** Stores a run of the same spec with this fingerprint and log, and returns its id. */
function record(store: Store, fingerprint: string, log = ''): string {
  store.prepare();
  const folder = store.begin(spec);
  mkdirSync(join(folder.path, 'logs'));
  writeFileSync(join(folder.path, 'logs', 'out'), log);
  folder.append({ index: 0, time: 0, process: 0, type: 'invoke', f: 'read', value: null });
  return folder.finish({ spec, valid: true, verdicts: [], beyond: [], fingerprint, counts: {} });
}

test('a repeated run has the logs of the repetition', () => {
  const store = new Store(temporary('logs'));
  expect([record(store, 'a', 'old'), record(store, 'a', 'new')]).toEqual(['raft-1', 'raft-1']);
  expect(readFileSync(join(store.folderOf('raft-1'), 'logs', 'out'), 'utf8')).toBe('new');
});

test('after a change the new run keeps one name, which the old name leads to', () => {
  const store = new Store(temporary('changed'));
  const age = (id: string) => utimesSync(join(store.folderOf(id), RUN_FILE), 1, 1);
  age(record(store, 'a'));
  expect([record(store, 'b'), record(store, 'b')]).toEqual(['raft-1-2', 'raft-1-2']);
  expect(newerRun(store.runs, 'raft-1')).toBe('raft-1-2');
  expect(newerRun(store.runs, 'raft-1-2')).toBeUndefined();
  age('raft-1-2');
  expect(record(store, 'a')).toBe('raft-1');
  expect(newerRun(store.runs, 'raft-1')).toBeUndefined();
});
