import {
  CONSISTENCY_MODELS,
  type ConsistencyModel,
  MODEL_ALIASES,
  SESSION_GUARANTEES,
} from '../transactions/models.ts';

/** For checkers of single operations, the transactional models with the same meaning. */
const COUNTERPARTS: ReadonlyMap<string, readonly ConsistencyModel[]> = new Map<
  string,
  readonly ConsistencyModel[]
>([
  ['linearizable', ['strict-serializable']],
  ['sequential', ['strong-session-serializable']],
  ['causal-convergence', ['causal']],
  // Transactions have only one causal model with sessions.
  ['causal', ['causal']],
  ['pram', ['PRAM']],
  ['session-guarantees', SESSION_GUARANTEES],
  ...SESSION_GUARANTEES.map((name) => [name, [name]] as const),
]);

/** The names and aliases of the transactional models. */
export const TRANSACTION_MODEL_NAMES: readonly string[] = [
  ...CONSISTENCY_MODELS,
  ...Object.keys(MODEL_ALIASES),
];

/** Returns the transactional models that correspond to a checker of single operations. The list may be empty. */
export function transactionModelsOf(checker: string): readonly ConsistencyModel[] {
  return COUNTERPARTS.get(checker) ?? [];
}

/** Returns the checker of single operations that corresponds to a transactional model, if any. */
export function objectCheckerOf(model: ConsistencyModel): string | undefined {
  return [...COUNTERPARTS].find(([, models]) => models.length === 1 && models[0] === model)?.[0];
}
