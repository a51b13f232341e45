// @module-tag slow
// What the commands do with the runs and regression files of a release that had other semantics.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { SEMANTICS } from '../../src/core/world/semantics.ts';
import { storedRun } from '../../src/run/page/stored-run.ts';
import { jsonAt, keepWarm, textAt } from '../suite/warm-commands.ts';
import { copyOf, fixedCopyOf } from './copy-of.ts';

const STORE = ['--store', 'store'];
const ONE = ['--threads', '1'];
const MEASURED = 'measured/shards-2.yaml';

const recordedBy = (release: string) =>
  expect.stringContaining(`Momus ${release} recorded it, and only that release repeats it exactly`);
const fileIn = (project: string, file: string) => parse(readFileSync(join(project, file), 'utf8'));

// A warm process keeps the module that it first loaded under a name, so each version of the project has its own process.
describe('0.7.0', () => {
  keepWarm();

  test('a replay reports a violation that the recording release excused', async () => {
    const result = await textAt(copyOf('0.7.0'), 'replay', 'primary-4', ...STORE);
    expect(result).toEqual({ code: 1, text: recordedBy('0.7.0') });
    expect(result.text).toContain('never-recovered');
  });

  test('why names the recording release if the run differs', async () => {
    const result = await textAt(copyOf('0.7.0'), 'why', 'primary-3', ...STORE);
    expect(result).toEqual({ code: 64, text: recordedBy('0.7.0') });
    expect(result.text).not.toContain('the program has changed');
  });
});

describe('0.8.0 after a fix', () => {
  keepWarm();

  test('a vanished failure is unknown', async () => {
    const [project, run] = [fixedCopyOf('0.8.0'), MEASURED];
    const expected = { code: 2, text: recordedBy('0.8.0') };
    expect(await textAt(project, 'replay', run, '--runs', '2', ...STORE)).toEqual(expected);
    expect(await textAt(project, 'shrink', run, ...STORE)).toEqual({ ...expected, code: 64 });
  });

  test('regress passes after a fix, but states no percentage', async () => {
    const project = fixedCopyOf('0.8.0');
    const [result] = await jsonAt(project, 'regress', 'measured', '--runs', '2', ...ONE);
    expect(result).toMatchObject({ state: 'passed', confidence: null });
    expect(result.found).toContain('Momus 0.8.0 measured');
    expect(JSON.stringify(result)).not.toContain('%');
  });

  test('save keeps the stamp and the rate if the bug does not show', async () => {
    const project = fixedCopyOf('0.8.0');
    const { text } = await textAt(project, 'save', MEASURED, 'other', '--runs', '2', ...ONE);
    expect(text).toEqual(recordedBy('0.8.0'));
    const { semantics, recorded } = fileIn(project, MEASURED);
    expect(fileIn(project, 'other/shards-2.yaml')).toMatchObject({ semantics, recorded });
  });
});

describe('0.8.0', () => {
  keepWarm();

  test('save measures and stamps a file again', async () => {
    const project = copyOf('0.8.0');
    await textAt(project, 'save', MEASURED, 'measured', '--runs', '2', ...ONE);
    expect(fileIn(project, MEASURED)).toMatchObject({ semantics: SEMANTICS, recorded: { runs: 2 } });
  });

  test('a run that differs today still has a page, from its recorded events', async () => {
    const project = copyOf('0.8.0');
    const spec = join(project, 'store/runs/abd-1/spec.yaml');
    writeFileSync(spec, readFileSync(spec, 'utf8').replace('seed: 1', 'seed: 2'));
    const { packed } = await storedRun(join(project, 'store/runs/abd-1'), 'momus', false);
    expect(packed.length).toBeGreaterThan(0);
  });
});
