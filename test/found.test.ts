import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readmeCases } from './readme-cases.ts';
import { ROOT } from './source-files.ts';

const FOUND = join(ROOT, 'found');
// These modules are plain JavaScript without type declarations.
const load = (file: string) => import(pathToFileURL(join(FOUND, file)).href);
const { checkAnomaly, describeRun, showsAnomaly } = await load('anomaly.mjs');
const { applicationNames, bugsOf, classOf, controlOf, findingsIn } = await load('applications.mjs');
const { caseNames, manifestOf } = await load('environment.mjs');
const { findBug, findControlFailure } = await load('search.mjs');

interface Run {
  readonly seed?: number;
  readonly valid?: boolean | 'unknown';
  readonly [field: string]: unknown;
}

const PASSED: Run = { valid: true, verdicts: [] };
const UNKNOWN: Run = { valid: 'unknown', verdicts: [{ valid: 'unknown', anomalies: [], reason: 'budget' }] };
const CRASHED: Run = { state: 'crashed', error: 'out of memory' };

function failedRun(...anomalies: readonly { kind: string; message: string; stack?: string[] }[]): Run {
  return { valid: false, verdicts: anomalies.map((anomaly) => ({ valid: false, anomalies: [anomaly] })) };
}

const LOST = failedRun({ kind: 'lost', message: 'the last read lacks 3' });
const NO_PROGRAM = failedRun({ kind: 'failed', message: 'Error: spawn redis-server ENOENT' });

describe('matching', () => {
  const directory = join(FOUND, 'lowdb');
  const shows = (run: Run, anomaly: unknown) => showsAnomaly(run, anomaly, directory);

  test('a run must fail with the recorded kind', () => {
    expect(shows(LOST, { kind: 'lost' })).toBe(true);
    for (const run of [NO_PROGRAM, PASSED, UNKNOWN, CRASHED, { ...LOST, valid: 'unknown' } as const])
      expect(shows(run, { kind: 'lost' })).toBe(false);
  });

  test('the message pattern may match the message or its details', () => {
    const run = failedRun({ kind: 'failed', message: 'wrong status', stack: ['429 !== 200'] });
    expect(shows(run, { kind: 'failed', message: 'wrong stat' })).toBe(true);
    expect(shows(run, { kind: 'failed', message: '^429 ' })).toBe(true);
    expect(shows(run, { kind: 'failed', message: '503' })).toBe(false);
  });

  test('the kind and the message must belong to the same anomaly', () => {
    const run = failedRun(
      { kind: 'failed', message: 'fetch failed' },
      { kind: 'crashed', message: 'ECONNRESET' },
    );
    expect(shows(run, { kind: 'crashed', message: 'ECONNRESET' })).toBe(true);
    expect(shows(run, { kind: 'failed', message: 'ECONNRESET' })).toBe(false);
  });

  test('an assertion is identified by its source line', () => {
    const source = readFileSync(join(directory, 'lowdb.test.mjs'), 'utf8').split('\n');
    const line = source.findIndex((text) => text.includes('assert.equal(')) + 1;
    const at = (place: string) =>
      failedRun({ kind: 'failed', message: 'not equal', stack: [`at ${place}:3`] });
    const anomaly = { kind: 'failed', assertion: 'assert.equal(' };
    expect(shows(at(`lowdb.test.mjs:${line}`), anomaly)).toBe(true);
    for (const place of [`lowdb.test.mjs:${line - 1}`, 'lowdb.test.mjs:9999', `elsewhere.mjs:${line}`])
      expect(shows(at(place), anomaly), place).toBe(false);
  });

  test("the output pattern must match a host's output", () => {
    const anomaly = { kind: 'lost', output: 'disk full' };
    expect(shows({ ...LOST, output: { a: ['ready'], b: ['1.0 s  disk full'] } }, anomaly)).toBe(true);
    expect(shows({ ...LOST, output: { a: ['ready'] } }, anomaly)).toBe(false);
  });

  test('any of several alternatives may match', () => {
    expect(shows(LOST, [{ kind: 'stale-read' }, { kind: 'lost' }])).toBe(true);
    expect(shows(LOST, [{ kind: 'stale-read' }, { kind: 'G0' }])).toBe(false);
  });
});

describe('recorded anomalies', () => {
  test.each([
    [undefined, 'needs an "anomaly"'],
    [[], 'needs an "anomaly"'],
    [{ message: 'lost' }, 'needs an "anomaly"'],
    [{ kind: 'failed' }, 'also needs one of'],
    [[{ kind: 'lost' }, { kind: 'crashed' }], 'also needs one of'],
    [{ kind: 'failed', assertion: ' ' }, 'non-empty string'],
    [{ kind: 'failed', message: '.*' }, 'must not match an empty text'],
    [{ kind: 'failed', message: '(' }, 'Invalid regular expression'],
    [{ kind: 'lost', text: 'gone' }, 'unknown field "anomaly.text"'],
  ])('%j is rejected', (anomaly, message) => {
    expect(() => checkAnomaly(anomaly)).toThrow(message);
  });

  test('every case records an anomaly, and contains the assertion that it names', () => {
    expect(caseNames()).toEqual(expect.arrayContaining(['lowdb', 'servers/etcd']));
    for (const name of caseNames()) {
      const { anomaly } = manifestOf(name);
      expect(() => checkAnomaly(anomaly), name).not.toThrow();
      const source = readdirSync(join(FOUND, name))
        .filter((file) => file.endsWith('.mjs') && !file.startsWith('control'))
        .map((file) => readFileSync(join(FOUND, name, file), 'utf8'))
        .join('\n');
      for (const { assertion = '' } of [anomaly].flat()) expect(source, name).toContain(assertion);
    }
  });
});

test('the lockfile lists every case with its dependencies, as `npm ci` requires', () => {
  const { packages } = JSON.parse(readFileSync(join(FOUND, 'package-lock.json'), 'utf8'));
  for (const name of caseNames()) {
    expect(packages, name).toHaveProperty([name]);
    expect(packages[name].dependencies, name).toEqual(manifestOf(name).dependencies);
  }
});

describe('applications', () => {
  test('every run that does not pass has a finding', () => {
    const race = { kind: 'race', subtype: 'POST /users twice', message: 'no serial order gives this' };
    expect([PASSED, failedRun(race), LOST, UNKNOWN, CRASHED].map(findingsIn)).toEqual([
      [],
      ['race: POST /users twice'],
      ['lost: the last read lacks 3'],
      ['unknown: budget'],
      ['crashed: out of memory'],
    ]);
  });

  test('a finding that the manifest does not list is unclassified', () => {
    const manifest = {
      bugs: { id: { findings: ['a'] } },
      harmless: { b: 'why' },
      falsePositives: { c: 'why' },
    };
    const classes = ['a', 'b', 'c', 'toString'].map((finding) => classOf(finding, manifest));
    expect(classes).toEqual(['bug', 'harmless', 'false', 'unclassified']);
  });

  test('every bug has a section on its page, and a trial of one of the searched tests', () => {
    expect(applicationNames()).toContain('applications/verdaccio');
    for (const name of applicationNames()) {
      const read = (file: string) => readFileSync(join(FOUND, name, file), 'utf8');
      for (const { id } of bugsOf(name)) {
        const spec = parse(read(`${id}.yaml`));
        expect(read('README.md'), id).toContain(`\n## ${id}\n`);
        expect(Object.keys(manifestOf(name).trials), id).toContain(spec.system);
        expect(read(spec.system), id).toContain(`test('${spec.workload}'`);
        expect(spec.trial.kind, id).not.toBe('serial');
        expect(spec.trial.names, id).toBeDefined();
        expect(controlOf(spec).trial, id).toEqual({
          ...spec.trial,
          kind: 'serial',
          at: undefined,
          call: undefined,
          variant: 3,
        });
      }
    }
  });
});

describe('searching seeds', () => {
  const showsBug = (run: Run) => showsAnomaly(run, { kind: 'lost' }, FOUND);

  /** A fake of `momus test`. Seeds without a listed result pass. */
  function fakeMomus(results: Readonly<Record<number, Run>>) {
    const tried: number[] = [];
    const runSeeds = (first: number, count: number) =>
      Array.from({ length: count }, (_, i) => {
        const seed = first + i;
        tried.push(seed);
        return { ...(results[seed] ?? PASSED), seed };
      });
    return { runSeeds, tried };
  }

  test('only the recorded seed runs if it shows the bug', () => {
    const { runSeeds, tried } = fakeMomus({ 7: LOST });
    expect(findBug(runSeeds, { showsBug, upTo: 50, likelySeed: 7 })).toEqual({ seed: 7, others: [] });
    expect(tried).toEqual([7]);
  });

  test('the search continues after other failures, and reports each once', () => {
    const { runSeeds } = fakeMomus({ 2: NO_PROGRAM, 3: UNKNOWN, 5: CRASHED, 11: LOST });
    const { seed, others } = findBug(runSeeds, { showsBug, upTo: 50, likelySeed: 2 });
    expect(seed).toBe(11);
    expect(others.map(describeRun)).toEqual([
      'failed: Error: spawn redis-server ENOENT',
      'unknown (budget)',
      'no verdict (out of memory)',
    ]);
  });

  test('a case that fails only for other reasons is not reproduced', () => {
    const { runSeeds, tried } = fakeMomus({ 1: NO_PROGRAM, 7: LOST });
    expect(findBug(runSeeds, { showsBug, upTo: 6 }).seed).toBeUndefined();
    expect(tried).toEqual([1, 2, 3, 4, 5, 6]);
  });

  test('a control passes if every seed is valid', () => {
    const { runSeeds, tried } = fakeMomus({});
    expect(findControlFailure(runSeeds, 10)).toBeUndefined();
    expect(tried).toHaveLength(10);
  });

  test.each([
    ['is invalid', LOST],
    ['ends unknown', UNKNOWN],
    ['crashes', CRASHED],
    ['is stopped', { state: 'stopped' }],
  ])('a control fails if a run %s', (_, run) => {
    expect(findControlFailure(fakeMomus({ 6: run }).runSeeds, 10)).toMatchObject({ seed: 6 });
  });

  test('a control fails if a seed has no record', () => {
    expect(findControlFailure(() => [{ ...PASSED, seed: 1 }], 2)).toMatchObject({ seed: 2 });
  });
});

describe("the README's bugs, which the nightly tier reproduces", () => {
  const readme = (...items: string[]) =>
    ['## Bugs that Momus found', ...items, '## Limits', '- found/knex'].join('\n');

  test('are cases of found/', () => {
    expect([...caseNames(), ...applicationNames()]).toEqual(expect.arrayContaining(readmeCases()));
  });

  test('are read from links and from paths', () => {
    const items = ['- [a](found/servers/a/README.md)', '- b (`found/servers/b-c`)', '- See found/d.io.'];
    expect(readmeCases(readme(...items))).toEqual(['servers/a', 'servers/b-c', 'd.io']);
  });

  test('cannot drop out unnoticed', () => {
    expect(() => readmeCases(readme())).toThrow('has no list');
    expect(() => readmeCases(readme('- a bug'))).toThrow('names no directory');
  });
});
