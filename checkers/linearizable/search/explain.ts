import type { History } from '../../../histories/history.ts';
import type { Key } from '../../../histories/op.ts';
import type { Anomaly } from '../../checker.ts';
import { describeOp, ofKey } from '../../history/describe.ts';
import { joined, listed, phrase, sentences } from '../../history/phrase.ts';
import { NEVER } from '../intervals.ts';
import { operationsThatMatter } from './minimal.ts';
import type { SearchProblem } from './problem.ts';
import type { SearchOutcome } from './search.ts';

/** Operations that the message names; the proof itself may have more. */
const MAX_NAMED = 8;
const MAX_STATES = 4;

/** The knowledge of an object that puts a proof in words. */
export interface Sayings {
  /** A state in words. */
  readonly describe: (state: number) => string;
  /** The only operation that can have led to the answer of the one that begins at event `call`, by its own first event. */
  readonly sourceOf?: (call: number) => number | undefined;
}

/** Says why a search found no linearization. */
export function explainSearch(
  history: History,
  key: Key | undefined,
  problem: SearchProblem,
  outcome: SearchOutcome,
  { describe, sourceOf }: Sayings,
): Anomaly {
  const { stuck, states } = outcome;
  const matter = operationsThatMatter(problem, stuck);
  const others = matter.filter((op) => op !== stuck);
  const say = (op: number) => describeOp(history, problem.call[op]!);
  const named = others.slice(-MAX_NAMED).map(say);
  const left = others.length - named.length;
  const source = sourceOf?.(problem.call[stuck]!);
  const text = joined(
    [
      phrase`No order of the operations${ofKey(key)} explains ${say(stuck)}.`,
      ...(source === undefined
        ? []
        : [phrase`What it found came from ${describeOp(history, source)} alone.`]),
      `Before it was over, the state could only be ${possible(states, describe)}.`,
      named.length === 0
        ? 'That is so even if each of the others took effect only where that helps.'
        : phrase`This follows from ${listed([...(left > 0 ? [`${left} earlier operations`] : []), ...named])}, even if each of the others took effect only where that helps.`,
    ],
    ' ',
  );
  const ops = matter.map((op) => (problem.ret[op] === NEVER ? problem.call[op]! : problem.ret[op]!));
  const event = source === undefined || history.pair[source]! < 0 ? source : history.pair[source]!;
  const witnesses = event === undefined || ops.includes(event) ? [] : [event];
  return {
    kind: 'nonlinearizable',
    ...sentences(text),
    ops: [...witnesses, ...ops],
    ...(key === undefined ? {} : { key }),
    ...(witnesses.length === 0 ? {} : { witnesses }),
  };
}

function possible(states: readonly number[], describe: (state: number) => string): string {
  const words = states.slice(0, MAX_STATES).map(describe);
  if (states.length > MAX_STATES) words.push(`one of ${states.length - MAX_STATES} others`);
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} or ${words.at(-1)}`;
}
