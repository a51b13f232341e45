import type { History } from '../../../histories/history.ts';
import type { Key } from '../../../histories/op.ts';
import type { Anomaly } from '../../checker.ts';
import { counterexample } from '../../glossary/guarantees.ts';
import { count, describeOp, keySuffix } from '../../history/describe.ts';
import { joined, listed, phrase } from '../../history/phrase.ts';
import { NEVER } from '../intervals.ts';
import { minimizeCounterexample } from './minimal.ts';
import type { SearchProblem } from './problem.ts';
import type { SearchOutcome } from './search.ts';

/** Maximum number of operations named in the message. The counterexample may have more. */
const MAX_NAMED = 8;
const MAX_STATES = 4;

/** Model-specific functions for describing a counterexample. */
export interface ModelDescribers {
  /** Formats a state. */
  readonly describe: (state: number) => string;
  /**
   * For the operation invoked at `call`, returns the invocation of the only operation that can have produced
   * its result.
   */
  readonly sourceOf?: (call: number) => number | undefined;
}

/** Explains why a search found no linearization. */
export function explainSearch(
  history: History,
  key: Key | undefined,
  problem: SearchProblem,
  outcome: SearchOutcome,
  { describe, sourceOf }: ModelDescribers,
): Anomaly {
  const { stuck, states } = outcome;
  const relevant = minimizeCounterexample(problem, stuck);
  const others = relevant.filter((op) => op !== stuck);
  const describeRow = (op: number) => describeOp(history, problem.call[op]!);
  const named = others.slice(-MAX_NAMED).map(describeRow);
  const omitted = others.length - named.length;
  const source = sourceOf?.(problem.call[stuck]!);
  const text = joined(
    [
      phrase`No order of the operations${keySuffix(key)} explains ${describeRow(stuck)}.`,
      ...(source === undefined
        ? []
        : [phrase`Its result can only have come from ${describeOp(history, source)}.`]),
      // A lazy search does not list the states that no observer needs.
      problem.automaton.towards
        ? `At its end the state is ${possible(states, describe)}, and no choice of the concurrent or indeterminate updates gives its result.`
        : `The ${history.fName(problem.call[stuck]!)} must take effect between its start and its end, but in that interval the state can only be ${possible(states, describe)}.`,
      named.length === 0
        ? 'No other operation can have produced a different state.'
        : phrase`Other states are ruled out by ${listed([...(omitted > 0 ? [count(omitted, 'earlier operation')] : []), ...named])}.`,
    ],
    ' ',
  );
  const ops = relevant.map((op) => (problem.ret[op] === NEVER ? problem.call[op]! : problem.ret[op]!));
  const event = source === undefined || history.pair[source]! < 0 ? source : history.pair[source]!;
  const witnesses = event === undefined || ops.includes(event) ? [] : [event];
  return {
    kind: 'nonlinearizable',
    ...counterexample('nonlinearizable', text),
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
