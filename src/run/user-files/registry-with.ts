import { UsageError } from '../../core/errors/usage-error.ts';
import type { Registry, TestRegistry } from '../../core/spec/registry.ts';
import { missingSecrets } from '../../core/spec/secret-parameters.ts';
import type { System } from '../../core/world/system.ts';
import { guardThread } from '../../worlds/sim/guard/guard-thread.ts';
import { registry } from '../registry.ts';
import { declaredTests, hasFunctionTests } from './declared-tests.ts';
import { applyVariables, variablesOf } from './module-variables.ts';
import { placeInSystem } from './place.ts';
import { validateSystem } from './shape.ts';
import { type UserSystem, withSystemDefaults } from './system-file.ts';
import { exportedBy, isPath } from './user-module.ts';
import { type Named, withUserParts } from './user-parts.ts';

/** The registry without any user files. */
const BUILT_IN: TestRegistry = { ...registry, functionTests: {}, variablesOf };

/** The registry plus every part that a spec gives as a path. Rejects with a `UsageError` if a file lacks its export. */
export async function registryWith(named: Named): Promise<TestRegistry> {
  return withUserParts(await registryWithSystem(named), named);
}

/** The registry plus the file at `system`, if that is a path. The file exports a system or declares function tests. */
async function registryWithSystem(named: Named): Promise<TestRegistry> {
  const { system, ...selection } = named;
  if (system !== undefined && /\.ya?ml$/.test(system))
    throw new UsageError(
      `${system}: is not a test; if it is a compose file, momus init ${system} writes a test for it; if it is a spec, pass it with --spec`,
    );
  const isFile = system !== undefined && isPath(system);
  // Function tests take their variables from the spec as they run.
  applyVariables(named.variables === undefined || (isFile && hasFunctionTests(system)) ? {} : named);
  if (!isFile) return BUILT_IN;
  const tests = await declaredTests(system, selection);
  if (tests !== undefined) return { ...BUILT_IN, functionTests: { [system]: tests } };
  guardThread();
  const exported = (await exportedBy(system).catch((error) => {
    const missing = missingSecrets({ variables: named.variables });
    throw missing === undefined
      ? error
      : new UsageError([...error.message.split('\n'), missing], { cause: error });
  })) as UserSystem;
  let complete = validatedSystems.get(exported);
  if (complete === undefined) {
    validateSystem(exported, registry, (path) => placeInSystem(system, path));
    complete = withSystemDefaults(exported, placeInSystem(system, ['deploy']));
    validatedSystems.set(exported, complete);
  }
  return { ...BUILT_IN, systems: { ...registry.systems, [system]: complete } };
}

/** Caches validated user systems, because every run needs them. */
const validatedSystems = new Map<unknown, System>();

/** The registry plus this system, under its own name. */
export function withSystem(system: UserSystem): Registry {
  validateSystem(system, registry, () => system.name);
  return { ...registry, systems: { ...registry.systems, [system.name]: withSystemDefaults(system) } };
}

/** The registry plus every part that any of these tests gives as a path. */
export async function registryWithAll(tests: readonly Named[]): Promise<TestRegistry> {
  let merged = BUILT_IN;
  for (const test of tests) {
    // Keep a system that is already loaded, because earlier tests may have extended it with their workloads.
    const isLoaded = test.system !== undefined && Object.hasOwn(merged.systems, test.system);
    const { systems, functionTests } = isLoaded ? merged : await registryWithSystem(test);
    const additions = {
      systems: { ...systems, ...merged.systems },
      functionTests: { ...functionTests, ...merged.functionTests },
    };
    merged = await withUserParts({ ...merged, ...additions }, test);
  }
  return merged;
}
