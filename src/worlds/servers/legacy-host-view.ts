import type { Semantics } from '../../core/world/semantics.ts';
import { inputsOf, type RunInputs } from './run-inputs.ts';

/**
 * Returns the inputs through which a run sees the real machine, at fixed paths and with fixed attributes. Returns undefined if the
 * run's semantics show the real machine as it is.
 */
export function portableInputsOf(sim: { readonly semantics: Semantics }): RunInputs | undefined {
  return sim.semantics.showsHost ? undefined : inputsOf(sim);
}
