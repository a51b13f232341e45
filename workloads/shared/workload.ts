import type { Checker } from '../../checkers/checker.ts';
import type { Generator, Planned } from '../../src/core/generator/generator.ts';
import type { Rebinding } from '../../src/core/generator/rebound.ts';
import type { LivenessProperty, Promised } from '../../src/core/world/liveness.ts';
import type { Nanos } from '../../src/core/world/nanos.ts';
import type { AnyParameterValues, Parameters } from '../../src/core/world/parameters.ts';
import type { ServerApi } from '../../src/core/world/server-api.ts';
import type { Guarantee } from '../../src/core/world/system.ts';

/** The argument of a workload's methods. */
export interface WorkloadOptions {
  readonly nodes: readonly string[];
  readonly concurrency: number;
  /** The functions that the system serves in this workload. */
  readonly functions: readonly string[];
  /** The safety properties that the system guarantees. */
  readonly guarantees: readonly Guarantee[];
  /** The liveness properties that the system guarantees, each with its time bound. */
  readonly inTime: readonly Promised[];
  readonly parameters: AnyParameterValues;
  /** The API that the system's deployment describes, if any. */
  readonly api?: ServerApi | undefined;
  /** For a finale: returns the total time that diverging replicas get to converge. Absent if they must have converged. */
  readonly convergenceBound?: ((waited: Nanos) => Nanos) | undefined;
  /** Whether registers never retire early. The `cap` workload sets it, because it uses a single register. */
  readonly fixedRegisters?: boolean | undefined;
}

/** Operations that clients perform, and the checkers for them. */
export interface Workload {
  readonly name: string;
  readonly about: string;
  /** For a user's workload, the built-in workload whose functions it uses. */
  readonly like?: string | undefined;
  readonly parameters: Parameters;
  /** Candidate values for each parameter. The general campaign draws from them. */
  readonly shapes?: Readonly<Record<string, readonly (string | number)[]>>;
  /** Replaces some `shapes` in runs with few operations, in which most writes must soon be read. */
  readonly sparseShapes?: Workload['shapes'];
  /** This workload's relative share of the general campaign's work. Default: 1. */
  readonly weight?: number;
  /** The guarantees that its checkers verify together, if the system declares them. See also `Checker.guarantees`. */
  readonly checks?: readonly (Guarantee | LivenessProperty)[];
  /** An endless, unpaced generator of operations. The caller sets the rate and the time limit. */
  generator(options: WorkloadOptions): Generator;
  /** Wraps the paced clients in a generator that also observes the nemesis. */
  aroundClients?(options: WorkloadOptions): ((clients: Generator) => Generator) | undefined;
  /** Transforms operations invoked after healing, if they could otherwise hide damage from the faults. */
  afterHealing?(options: WorkloadOptions): ((operation: Planned) => Planned) | undefined;
  /** Required if operations contain results of earlier operations. Without it, a shrunk script may blame a correct system. */
  rebinding?(options: WorkloadOptions): Rebinding;
  /** Final reads, once everything is healed and settled. */
  finale(options: WorkloadOptions): Generator;
  /** The checkers for the resulting history. */
  checkers(options: WorkloadOptions): readonly Checker[];
}
