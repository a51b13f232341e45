import type { Checker } from '../../checkers/checker.ts';
import type { Generator, Planned } from '../../src/core/generator/generator.ts';
import type { Promised } from '../../src/core/world/liveness.ts';
import type { AnyParameterValues, Parameters } from '../../src/core/world/parameters.ts';
import type { Guarantee } from '../../src/core/world/system.ts';

export interface WorkloadOptions {
  readonly nodes: readonly string[];
  readonly concurrency: number;
  /** The functions that the system serves in this workload. */
  readonly functions: readonly string[];
  /** Safety properties that the system promises. */
  readonly guarantees: readonly Guarantee[];
  /** Liveness properties that it promises, each with its bound. */
  readonly inTime: readonly Promised[];
  readonly parameters: AnyParameterValues;
}

/** Operations that clients perform, and the checkers for them. */
export interface Workload {
  readonly name: string;
  readonly about: string;
  readonly parameters: Parameters;
  /** Operations without end, one after another as fast as they are pulled: the caller sets the pace and the end. */
  generator(options: WorkloadOptions): Generator;
  /** Replaces operations that clients still perform after all faults were healed, where those would cover up the harm done. */
  afterHealing?(options: WorkloadOptions): ((operation: Planned) => Planned) | undefined;
  /** Final reads, once everything is healed and settled. */
  finale(options: WorkloadOptions): Generator;
  checkers(options: WorkloadOptions): readonly Checker[];
}
