import type { Checker } from '../../../checkers/checker.ts';
import type { Nemesis } from '../../../nemeses/nemesis.ts';
import type { Workload } from '../../../workloads/shared/workload.ts';
import type { Deployed } from '../world/deploy.ts';
import type { FunctionTests } from '../world/function-tests.ts';
import type { System } from '../world/system.ts';
import type { SpecInput } from './schema.ts';
import type { UsedVariables } from './test-spec.ts';

/**
 * The components that a spec (a test's settings) can refer to by name. A system is the software under test, a workload
 * generates client operations, a nemesis injects faults, and a checker verifies the recorded history.
 */
export interface Registry {
  readonly systems: Readonly<Record<string, System>>;
  readonly workloads: Readonly<Record<string, Workload>>;
  readonly nemeses: Readonly<Record<string, Nemesis>>;
  /** Checkers that a spec may name besides those of its workload. */
  readonly checkers?: Readonly<Record<string, () => Checker>>;
  /** Returns the environment variables that the user's modules read in this test, with the spec's values or else the shell's. */
  readonly variablesOf?: (input: SpecInput, deployed: Deployed, nodes: readonly string[]) => UsedVariables;
}

/**
 * A registry that also has the user's files of function tests (tests written as JavaScript functions), keyed by path.
 * A spec can name such a file instead of a system.
 */
export interface TestRegistry extends Registry {
  readonly functionTests: Readonly<Record<string, FunctionTests>>;
}
