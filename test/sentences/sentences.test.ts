// Shows the sentences of the checkers in one place. After rewording one, run this file with `--update` and read the diff.
// To show a new sentence, add a small history to examples.jsonl.

import { expect, test } from 'vitest';
import { blindSpotsIn } from '../../checkers/blind-spot.ts';
import { type Anomaly, DEFAULT_BUDGET, type Verdict } from '../../checkers/checker.ts';
import { runChecker } from '../../checkers/compose.ts';
import { ANOMALIES } from '../../checkers/glossary/anomalies.ts';
import type { History } from '../../histories/history.ts';
import type { TestSpec } from '../../src/core/spec/test-spec.ts';
import { firstFailureOf } from '../../src/findings/failure.ts';
import { symptomsOf } from '../../src/findings/symptom.ts';
import { table } from '../../src/report/layout.ts';
import { proofOf } from '../../src/report/proof.ts';
import { proofLines } from '../../src/report/proof-table.ts';
import { prepare, readExamples } from './examples.ts';

const CHECKED = readExamples().map((example) => {
  const { checker, history } = prepare(example);
  return {
    name: example.checker,
    history,
    verdict: runChecker(checker, history, { budget: DEFAULT_BUDGET }),
  };
});

/** A sentence of a checker, and how the snapshot shows it. */
interface Entry {
  /** The kind or name, and the sentence without its operations. */
  readonly words: string;
  readonly shown: string;
}

/** The entries that add a new sequence of three words, so that sentences which differ only in their values appear once. */
function distinct(entries: readonly Entry[]): string {
  const seen = new Set<string>();
  const isNew = (entry: Entry) => {
    const words = entry.words.replace(/"[^"]*"|\b(null|[xyk]|\w*\d\w*)\b/g, '').match(/[a-z'-]+/gi) ?? [];
    const before = seen.size;
    seen.add(entry.words.split(' ')[0]!);
    for (const i of words.keys()) seen.add(words.slice(i, i + 3).join(' '));
    return seen.size > before;
  };
  return entries
    .filter(isNew)
    .map(({ shown }) => shown)
    .join('\n');
}

/** The table that a report prints below the message, if the message refers to operations only by name. */
function namedOperations(anomaly: Anomaly, history: History): string {
  if (!/\bT\d+\b/.test(anomaly.message)) return '';
  return `\n${table(proofLines(proofOf(anomaly, history, [])).lines, '    ')}\n`;
}

test('counterexamples', async () => {
  const entries = CHECKED.flatMap(({ name, history, verdict }) =>
    verdict.anomalies.map((anomaly) => {
      const text = [anomaly.loss ?? [], anomaly.message].flat().join(' ');
      const words = anomaly.parts?.filter((part) => typeof part === 'string').join(' ') ?? anomaly.message;
      return {
        words: `${anomaly.kind} ${anomaly.loss ?? ''} ${words}`,
        shown: `## ${name}: ${anomaly.kind}\n\n${text}\n${namedOperations(anomaly, history)}`,
      };
    }),
  );
  await expect(`# Counterexamples\n\n${distinct(entries)}`).toMatchFileSnapshot('counterexamples.md');
});

test('blind spots', async () => {
  const entries = CHECKED.filter(({ verdict }) => verdict.valid !== false).flatMap(({ verdict }) =>
    blindSpotsIn(verdict).map(({ name, text }) => ({ words: text, shown: `- ${text} \`[${name}]\`` })),
  );
  await expect(`# Blind spots of checkers\n\n${distinct(entries)}\n`).toMatchFileSnapshot(
    'blind-spots-of-checkers.md',
  );
});

test('every kind of anomaly has an example', () => {
  const shown = new Set(CHECKED.flatMap(({ verdict }) => verdict.anomalies.map(({ kind }) => kind)));
  // `corrupt-state`, `diverged` and `internal-error` are in the servers' own words. The other kinds need a whole run; see
  // test/run/assertions, test/search/interleave, test/worlds/traced/stuck, test/worlds/servers and test/run/final-retries.test.ts.
  expect(Object.keys(ANOMALIES).filter((kind) => !shown.has(kind))).toEqual([
    'corrupt-state',
    'disagreement',
    'decrease',
    'forbidden-line',
    'diverged',
    'invisible-write',
    'race',
    'half-done',
    'unhandled-conflict',
    'internal-error',
    'hung-shutdown',
    'deadlock',
    'unresponsive',
    'livelock',
    'never-recovered',
    'never-delivered',
    'never-caught-up',
    'procedure-stuck',
    'membership-stuck',
  ]);
});

test('rewording a counterexample changes neither the symptoms that identify findings, nor what shrinking looks for', () => {
  const spec = { system: 'any' } as TestSpec;
  const identityOf = (verdict: Verdict) => ({
    symptoms: symptomsOf({ spec, verdicts: [verdict] }).map(({ key, follows }) => [key, follows]),
    target: firstFailureOf({ verdicts: [verdict] }),
  });
  for (const { verdict } of CHECKED.filter(({ verdict }) => verdict.valid === false)) {
    const anomalies = verdict.anomalies.map((anomaly) => ({
      ...anomaly,
      message: 'other words',
      loss: anomaly.loss && 'other words',
    }));
    expect(identityOf({ ...verdict, anomalies })).toEqual(identityOf(verdict));
  }
});
