import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { failureOf } from '../known-bugs/search.ts';
import { type Judgement, judge } from './judge.ts';
import { newStore, rerun, runTest } from './measure.ts';
import { prepare, upgradeArguments } from './prepare.ts';
import type { Mutant } from './subjects.ts';

/** Schedules depend on the builds of the servers, so a directed run tries several seeds. */
const SEEDS = 5;

/** Runs a mutant's directed test until a failure counts as a find. Returns the judgements of all failures. */
export function runDirected(
  mutant: Mutant,
  checkout: string,
  firstSeed: number,
): { readonly store: string; readonly judged: Judgement[] } {
  const { name, subject, edits, symptom, needsUpgrade, directed = [] } = mutant;
  const [mutated, control] = [prepare(checkout, subject, edits), prepare(checkout, subject)];
  const args = [
    `./${subject.module}`,
    ...(needsUpgrade ? upgradeArguments(checkout, subject) : []),
    ...directed,
  ];
  const store = newStore(name);
  const runs = join(store, 'runs');
  const judged: Judgement[] = [];
  for (let seed = firstSeed; seed < firstSeed + SEEDS && judged.every(({ rejected }) => rejected); seed++) {
    const earlier = existsSync(runs) ? readdirSync(runs) : [];
    if (runTest(checkout, mutated, [...args, '--seed', String(seed)], store) !== false) continue;
    const run = readdirSync(runs).find((id) => !earlier.includes(id))!;
    judged.push(
      judge(failureOf(store, run, 0), symptom, Infinity, () => rerun(checkout, control, store, run)),
    );
  }
  return { store, judged };
}
