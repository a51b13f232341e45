// @module-tag slow
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { historyOf } from '../../../histories/builder.ts';
import { encodeHistory } from '../../../histories/encode.ts';
import { fingerprint, isSameEvent } from '../../../histories/fingerprint.ts';
import { JsonlDecoder } from '../../../histories/json/jsonl-decoder.ts';
import type { OpEvent } from '../../../histories/op.ts';
import { judgeFunctionTest } from '../../../src/core/function-test/judging/judge.ts';
import type { ResolvedSpec } from '../../../src/core/spec/resolve.ts';
import type { TestSpec } from '../../../src/core/spec/test-spec.ts';
import { causesOf } from '../../../src/findings/causes-of.ts';
import { firstFailureOf } from '../../../src/findings/failure.ts';
import { causesFromSummary } from '../../../src/findings/summary-causes.ts';
import type { JudgedRun } from '../../../src/run/pool/run-task.ts';
import { reportsOf } from '../../../src/search/executor/run-report.ts';
import { runInWorker } from '../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { keepProjects, project } from '../../worlds/node/project.ts';

keepProjects();

/** Two wordings of a checker. The second has words that Momus looks for in the errors of programs. */
const WORDINGS = [
  'the counter is off',
  `TypeError: "n1" is not ready,  ECONNRESET; terminated. ${'x'.repeat(400)}`,
];

/** Runs a test whose checker `reworded` is `counter()` with another wording. */
async function run(body: string, wording: string) {
  const text = `
import { counter } from 'momus/checkers';
import { test } from 'momus/test';
const wording = ${JSON.stringify(wording)};
const reworded = (valid = false) => ({
  ...counter(),
  check(history, options) {
    const verdict = counter().check(history, options);
    if (valid === 'unknown') return { ...verdict, valid, anomalies: [], reason: wording };
    return { ...verdict, anomalies: verdict.anomalies.map((one) => ({ ...one, message: wording, parts: undefined })) };
  },
});
test('it', async ({ always, check, eventually, record }) => {
  await record('add', 1, async () => 1);
  await record('read', null, async () => 0);
  ${body}
});`;
  const file = join(project({ 'a.test.mjs': text }), 'a.test.mjs');
  const performed = await runInWorker({ file, test: 'it', seed: 1 });
  const spec = {
    system: file,
    workload: 'it',
    written: true,
    world: 'sim',
    systemParameters: {},
  } as TestSpec;
  const outcome = judgeFunctionTest(spec, performed);
  const [report] = reportsOf({ testId: 'c' }, [{ state: 'judged', seed: 1, outcome } as JudgedRun]);
  const causes =
    outcome.valid === false
      ? causesOf({ kind: 'function', spec } as ResolvedSpec, outcome, performed.history)
      : causesFromSummary(report!.line, spec, false);
  const stored = new JsonlDecoder('history.jsonl');
  stored.push(encodeHistory(performed.history));
  expect(fingerprint(stored.end().history)).toBe(outcome.fingerprint);
  return {
    text: encodeHistory(performed.history),
    data: {
      fingerprint: outcome.fingerprint,
      valid: outcome.valid,
      verdicts: outcome.verdicts.map(({ checker, valid, anomalies }) => [
        checker,
        valid,
        anomalies.map(({ kind, ops }) => [kind, ops]),
      ]),
      ids: causes.map(({ id }) => id),
      shrinkTarget: outcome.valid === false && firstFailureOf(outcome),
    },
  };
}

test.each([
  ['thrown', 'await check(reworded());', false],
  ['undecided', `await check(reworded('unknown'));`, 'unknown'],
  ['wrapped', `await check(reworded()).catch((cause) => { throw new Error('audit', { cause }); });`, false],
  ['in eventually', `await eventually('ok', () => check(reworded()), { within: 200 });`, false],
  ['in always', `always('ok', () => check(reworded()));`, false],
  ['in record', `await record('audit', null, () => check(reworded()));`, false],
  ['recorded', `await record('audit', null, () => check(reworded()).catch((e) => e.message));`, false],
])('rewording a failed check changes no fingerprint, verdict or finding ID: %s', async (_, body, valid) => {
  const [first, second] = [await run(body, WORDINGS[0]!), await run(body, WORDINGS[1]!)];
  expect(second.text).not.toBe(first.text);
  expect(first.data.valid).toBe(valid);
  expect(first.data.ids).not.toEqual([]);
  expect(second.data).toEqual(first.data);
});

const failure = (error: string, marks?: OpEvent['marks']) =>
  historyOf([{ time: 1, process: 'nemesis', type: 'info', f: 'test/failed', value: null, error, marks }]);

test("the test's own error is part of the fingerprint", () => {
  expect(fingerprint(failure('Error: one'))).not.toBe(fingerprint(failure('Error: two')));
});

test('an event of an earlier release, which has no code, equals only a message of the same checker', () => {
  const now = failure('Error: counter: new words', { messageCode: 'check:counter' });
  const equals = (error: string) => isSameEvent(failure(error), now, 0);
  expect(['Error: counter: old words', 'Error: set: old words', 'Error: 1 !== 2'].map(equals)).toEqual([
    true,
    false,
    false,
  ]);
});
