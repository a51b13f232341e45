import type { Model, ModelOperation } from './model.ts';

/** A mistake in a model's `step`. */
export class StepError extends Error {
  override readonly name = 'StepError';
}

/** Returns the state after an operation, or undefined if the model rejects it. A failed assertion is a rejection too. */
export function stepOf<S>(model: Pick<Model<S>, 'step'>, state: S, operation: ModelOperation): S | undefined {
  try {
    return model.step(state, operation);
  } catch (error) {
    if ((error as Partial<Error> | null)?.name === 'AssertionError') return undefined;
    if (error instanceof StepError) throw error;
    throw new StepError(
      `the model's step threw ${String(error)} at ${operation.f}; to reject a result, return undefined instead of throwing`,
      { cause: error },
    );
  }
}
