import type { Search } from '../known-bugs/outcome.ts';
import { linesIn, search } from '../known-bugs/search.ts';
import { type Measurement, newStore } from './measure.ts';
import { prepare } from './prepare.ts';
import type { Row } from './sets.ts';

/** Short enough that most samples contain the end of at most one run, ms. */
const POLL = 200;

/** Measures from outside how much of a campaign's CPU time goes to runs that repeat a crash. */
export async function measureRepeats(
  { name, subject, budget }: Row,
  checkout: string,
  seed: number,
): Promise<Measurement> {
  process.chdir(prepare(checkout, subject));
  const store = newStore(name);
  const costs: number[] = [];
  let assigned = 0;
  const sample = ({ runs, seconds }: Search): false => {
    const ended = runs - costs.length;
    for (let i = 0; i < ended; i++) costs.push((seconds - assigned) / ended);
    if (ended > 0) assigned = seconds;
    return false;
  };
  const args = [`./${subject.module}`, '--seed', String(seed)];
  sample(await search({ checkout, args, store, budget, poll: POLL, isEnough: sample }));
  const lines = linesIn(store);
  const runs = costs.map((cost, i) => ({ ...lines[i]!, cost })).filter(({ origin }) => !origin);
  const [first, ...repeats] = runs.filter(({ kinds }) => kinds?.includes('crashed'));
  if (first === undefined) throw new Error(`no run in ${store} has crashed`);
  return {
    store,
    seconds: assigned,
    runs: runs.length,
    undecided: runs.filter(({ valid }) => typeof valid !== 'boolean').length,
    repeatSeconds: repeats.reduce((sum, { cost }) => sum + cost, 0),
    others: [],
  };
}
