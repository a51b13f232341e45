import type { History } from '../../histories/history.ts';
import { NEMESIS, OK } from '../../histories/op.ts';
import type { Verdict } from '../checker.ts';
import { identity } from '../history/identity.ts';
import type { Model, ModelOperation } from './model.ts';

type OwnSteps = Pick<Model<unknown>, 'init' | 'step'>;

/** How many different operations of each function, and how many states, are combined. */
const SAMPLE = 30;

/** A result that no system returns. */
const IMPOSSIBLE_RESULT = 'an impossible result';

/** The outcomes of `step` for the operations of one function. */
interface Returns {
  rejects: boolean;
  /** Set if it returned `null` or `false`. */
  empty?: null | false;
  /** Whether, in one state, several results led to `null` or `false`, and another result to a different state. */
  selects: boolean;
}

/**
 * Adds a blind spot to a pass if a user's model seems to reject with `null` or `false`, which the search takes for states. One call
 * cannot show that, because a register may hold these values. So `step` is tried with the history's operations in other states and with
 * other results: a model that never returns undefined could not have failed.
 */
export function withNullRejection(verdict: Verdict, model: OwnSteps, history: History): Verdict {
  if (verdict.valid !== true) return verdict;
  const returns = [...probe(model, history)];
  const canReject = returns.some(([, { rejects }]) => rejects);
  const [f, found] =
    returns.find(
      ([, { rejects, empty, selects }]) => empty !== undefined && !rejects && (selects || !canReject),
    ) ?? [];
  if (found === undefined) return verdict;
  const reason = `the model's step returned ${found.empty} at ${f}, and never undefined; ${found.empty} is a state, so return undefined to reject a result`;
  return { ...verdict, vacuous: [...verdict.vacuous, reason] };
}

function probe(model: OwnSteps, history: History): Map<string, Returns> {
  const samples = sampleOperations(history);
  const returns = new Map<string, Returns>(
    [...samples.keys()].map((f) => [f, { rejects: false, selects: false }]),
  );
  const initial = model.init();
  // The loop also visits the states that it adds.
  const states = new Set([initial]);
  for (const state of states)
    for (const [f, operations] of samples) {
      const seen = returns.get(f)!;
      const results = [...new Map(operations.map(({ result }) => [identity(result), result])).values()];
      for (const operation of seen.rejects ? operations.slice(0, 1) : operations) {
        const afters = results.flatMap((result) => attempt(model, state, { ...operation, result }));
        const impossible = attempt(model, state, { ...operation, result: IMPOSSIBLE_RESULT });
        const empties = afters.filter(isEmpty);
        seen.rejects ||= [...afters, ...impossible].includes(undefined);
        seen.selects ||= empties.length > 1 && empties.length < afters.length && impossible.some(isEmpty);
        for (const empty of [...empties, ...impossible.filter(isEmpty)]) seen.empty = empty;
        for (const after of afters) if (after !== undefined && states.size < SAMPLE) states.add(after);
        if (seen.rejects) break;
      }
    }
  return returns;
}

function isEmpty(state: unknown): state is null | false {
  return state === null || state === false;
}

/** Returns nothing if `step` throws, as it may for a result of an unexpected shape. */
function attempt(model: OwnSteps, state: unknown, operation: ModelOperation): unknown[] {
  try {
    return [model.step(state, operation)];
  } catch {
    return [];
  }
}

/** The first different successful operations of each function. */
function sampleOperations(history: History): Map<string, ModelOperation[]> {
  const samples = new Map<string, Map<unknown, ModelOperation>>();
  for (let i = 0; i < history.length; i++) {
    const process = history.process[i]!;
    if (history.type[i] !== OK || process === NEMESIS) continue;
    const f = history.fName(i);
    const sample = samples.get(f) ?? new Map();
    samples.set(f, sample);
    if (sample.size === SAMPLE) continue;
    const [argument, result] = [history.value(history.pair[i]!), history.value(i)];
    sample.set(identity([argument, result]), { f, argument, result, outcome: 'ok', process });
  }
  return new Map([...samples].map(([f, sample]) => [f, [...sample.values()]]));
}
