import type { History } from '../../histories/history.ts';
import { NEMESIS, OK } from '../../histories/op.ts';
import { formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { guessResults, MAX_RESULTS } from './guess-results.ts';
import type { AnyModel, Model, ModelOperation } from './model.ts';
import { knownFieldsOf } from './model-fields.ts';
import { StepError, stepOf } from './step.ts';

/**
 * A user-defined model, as in Porcupine; only `init` and `step` are required. States may be any data,
 * including Maps and Sets. `step` must not mutate the state: it returns a new state. If the result is impossible, it
 * returns undefined or fails an assertion. For an indeterminate operation, `step` is tried with results that similar operations
 * returned, and then with results that are guessed from the state.
 */
export type OwnModel<S> = Pick<Model<S>, 'init' | 'step'> & Partial<Model<S>>;

/** Fills in the optional functions that the search needs. A model that defines `equal` is used as it is. */
export function withModelDefaults<S>(model: OwnModel<S>, history: History): AnyModel {
  if (typeof model.init !== 'function' || typeof model.step !== 'function')
    throw new TypeError('a model needs two functions, init() and step(state, { f, argument, result })');
  // Return the model itself rather than a copy, because monitors are looked up by object identity.
  if (model.equal !== undefined && model.name !== undefined) return model as AnyModel;
  if (model.equal !== undefined) return { name: 'object', ...knownFieldsOf(model) } as AnyModel;
  const results = resultsOf(history);
  /** Results of `hash` by state. */
  const hashCache = new WeakMap<object, string>();
  const hash = (state: unknown): string => {
    const text = serialize(state);
    if (typeof state === 'object' && state !== null) hashCache.set(state, text);
    return text;
  };
  const cachedHash = (state: unknown) => hashCache.get(state as object) ?? serialize(state);
  const step = (
    state: S,
    operation: ModelOperation,
    source: Pick<Model<S>, 'step'> = model,
  ): S | undefined => {
    const after = stepOf(source, state, operation);
    assertValidStepResult(state, after, operation);
    if (cachedHash(state) !== serialize(state))
      throw new StepError(
        `step changed the state that it was given at ${operation.f}; it must return a new one`,
      );
    return after;
  };
  /** Treats an exception as a rejection, because a guessed result may have a shape that the model does not expect. */
  const tolerant = {
    step(state: S, operation: ModelOperation): S | undefined {
      try {
        return model.step(state, operation);
      } catch {
        return undefined;
      }
    },
  };
  return {
    name: 'object',
    describe: (state) => formatValue(displayable(state)),
    ...knownFieldsOf(model),
    hash,
    equal: (a, b) => cachedHash(a) === cachedHash(b),
    step(state: S, operation) {
      if (operation.outcome !== 'info') return step(state, operation);
      const observed = results.get(operation.f) ?? [undefined];
      let unchanged: S | undefined;
      for (const result of observed) {
        const after = step(state, { ...operation, result, outcome: 'ok' });
        if (after === undefined) continue;
        // Prefer a result that changes the state: the search already covers the case of no effect.
        if (serialize(after) !== cachedHash(state)) return after;
        unchanged = after;
      }
      if (unchanged !== undefined) return unchanged;
      const sample = observed.find((result) => result !== null && result !== undefined);
      for (const result of guessResults(sample, [state, operation.argument])) {
        const after = step(state, { ...operation, result, outcome: 'ok' }, tolerant);
        if (after !== undefined) return after;
      }
      return undefined;
    },
  };
}

/**
 * Throws if `step` returned a Promise, or seems to reject with `null` or `false` instead of `undefined`.
 * Treating such a value as a state would make every history legal.
 */
function assertValidStepResult(before: unknown, after: unknown, { f, argument }: ModelOperation): void {
  if (kindOf(after) === '[object Promise]')
    throw new StepError('step must not be async: it returned a Promise');
  if ((after !== null && after !== false) || before === null || typeof before === 'boolean') return;
  const isCollection = ['[object Set]', '[object Map]', '[object Array]'].includes(kindOf(before));
  // These can be real states: a register may be deleted, or set to `false`.
  const mayBeState = !/^(read|get)$/.test(f) && (after === null || [argument].flat().includes(false));
  if (isCollection || !mayBeState)
    throw new StepError(`step returned ${after} at ${f}; to reject a result it must return undefined`);
}

/** Collects the distinct results of successful operations, by function. */
function resultsOf(history: History): ReadonlyMap<string, readonly unknown[]> {
  const byFunction = new Map<string, Map<unknown, unknown>>();
  for (let i = 0; i < history.length; i++) {
    if (history.type[i] !== OK || history.process[i] === NEMESIS) continue;
    const f = history.fName(i);
    const results = byFunction.get(f) ?? new Map();
    byFunction.set(f, results);
    const result = history.value(i);
    if (results.size < MAX_RESULTS) results.set(identity(result), result);
  }
  return new Map([...byFunction].map(([f, results]) => [f, [...results.values()]]));
}

/** Converts a Map to an object and a Set to an array, for display. */
function displayable(state: unknown): unknown {
  const kind = kindOf(state);
  if (kind === '[object Map]') return Object.fromEntries(state as Iterable<readonly [PropertyKey, unknown]>);
  return kind === '[object Set]' ? [...(state as Iterable<unknown>)] : state;
}

/** Returns the type tag. `instanceof` would fail for data from another realm. */
function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value);
}

/** Serializes a value canonically: equal data gives equal text, regardless of field order. */
function serialize(value: unknown): string {
  return JSON.stringify(value, (_, part) => canonicalPart(part)) ?? 'undefined';
}

function canonicalPart(part: unknown): unknown {
  if (typeof part === 'bigint') return `${part}n`;
  if (typeof part !== 'object' || part === null || Array.isArray(part)) return part;
  const kind = kindOf(part);
  if (kind === '[object Map]' || kind === '[object Set]') {
    const members = [...(part as Iterable<unknown>)].map((member) => serialize(member)).sort();
    return { [kind]: members };
  }
  return Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)));
}
