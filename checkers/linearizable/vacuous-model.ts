import type { History } from '../../histories/history.ts';
import { NEMESIS, OK } from '../../histories/op.ts';
import type { Verdict } from '../checker.ts';
import { identity } from '../history/identity.ts';
import type { Model, ModelOperation } from './model.ts';
import { stepOf } from './step.ts';

type OwnSteps = Pick<Model<unknown>, 'init' | 'step'>;

/** How many different operations of each function, and how many states, are combined. */
const SAMPLE = 30;

/** How often the operations of one function are repeated. */
const REPEATS = 1_000;

/** Results that no system returns. */
const IMPOSSIBLE_RESULTS = ['an impossible result', Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER];

/** Some operations of each function. */
type Samples = Map<string, ModelOperation[]>;

/** The outcomes of `step` for the operations of one function. */
interface Returns {
  rejects: boolean;
  /** Set if it returned `null` or `false`. */
  empty?: null | false;
  /** Whether, in one state, several results led to `null` or `false`, and another result to a different state. */
  selects: boolean;
}

/**
 * Adds a blind spot to a pass if a user's model could not have failed, because the search takes every result of `step` but undefined
 * for a state. One call cannot show that a model rejects with `null`, `false` or `[false, state]`, since a state may be any of these.
 * So `step` is tried with the history's operations in other states and with other results.
 */
export function withVacuousModel(verdict: Verdict, model: OwnSteps, history: History): Verdict {
  if (verdict.valid !== true) return verdict;
  const samples = sampleOperations(history);
  const returns = [...probe(model, samples)];
  const canReject =
    samples.size === 0 || returns.some(([, { rejects }]) => rejects) || rejectsRepeats(model, samples);
  const [f, found] =
    returns.find(
      ([, { rejects, empty, selects }]) => empty !== undefined && !rejects && (selects || !canReject),
    ) ?? [];
  if (found === undefined && canReject) return verdict;
  const reason =
    found === undefined
      ? "the model's step accepted even impossible results; it must return the next state, or undefined to reject a result"
      : `the model's step returned ${found.empty} at ${f}, and never undefined; ${found.empty} is a state, so return undefined to reject a result`;
  return { ...verdict, vacuous: [...verdict.vacuous, reason] };
}

/** Whether the model rejects the same operations at some point if they are repeated, as a limit on a count does. */
function rejectsRepeats(model: OwnSteps, samples: Samples): boolean {
  return [...samples.values()].some((operations) => {
    let states = [model.init()];
    for (let i = 0; i < REPEATS && states.length > 0 && states[0] !== undefined; i++)
      states = attempt(model, states[0], operations[i % operations.length]!);
    return states.includes(undefined);
  });
}

function probe(model: OwnSteps, samples: Samples): Map<string, Returns> {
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
        const impossible = IMPOSSIBLE_RESULTS.flatMap((result) =>
          attempt(model, state, { ...operation, result }),
        );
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
    return [stepOf(model, state, operation)];
  } catch {
    return [];
  }
}

/** The first different successful operations of each function. */
function sampleOperations(history: History): Samples {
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
