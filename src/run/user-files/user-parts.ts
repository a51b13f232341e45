import type { Checker } from '../../../checkers/checker.ts';
import type { Nemesis } from '../../../nemeses/nemesis.ts';
import type { Workload } from '../../../workloads/shared/workload.ts';
import { thrownBy } from '../../core/errors/thrown.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Generator } from '../../core/generator/generator.ts';
import type { TestRegistry } from '../../core/spec/registry.ts';
import { didYouMean } from '../../core/text/did-you-mean.ts';
import { own } from '../../core/world/own.ts';
import type { System } from '../../core/world/system.ts';
import { guardThread } from '../../worlds/sim/guard/guard-thread.ts';
import type { TestSelection } from './declared-tests.ts';
import { PARTS, unknownFields } from './module-fields.ts';
import { exportedBy, isPath, type ModulePaths } from './user-module.ts';

/** The settings that determine which user files a test needs, and how they are loaded. */
export type Named = TestSelection & ModulePaths;

/** A user-defined workload, for a system that serves the functions of a built-in workload. */
export type UserWorkload = Pick<Workload, 'generator' | 'checkers'> &
  Partial<Pick<Workload, 'about' | 'parameters' | 'checks' | 'afterHealing' | 'rebinding' | 'finale'>> & {
    /**
     * The built-in workload whose functions it uses, such as `register` with read, write and cas; default:
     * the first that the system serves.
     */
    readonly like?: string;
  };

/**
 * Extends the registry with the workload, nemeses and checkers that a test gives as paths. Rejects with a `UsageError`
 * if a file lacks the expected export.
 */
export async function withUserParts(
  registry: TestRegistry,
  { system, workload, nemeses = [], checkers = [] }: Named,
): Promise<TestRegistry> {
  const paths = [workload, ...nemeses.map(({ name }) => name), ...checkers];
  if (!paths.some((path) => path !== undefined && isPath(path))) return registry;
  // A function test's workload is the test's name, even if that looks like a path.
  if (system !== undefined && Object.hasOwn(registry.functionTests, system)) return registry;
  const baseSystem = system === undefined ? undefined : own(registry.systems, system);
  guardThread();
  let extended = registry;
  for (const { name } of nemeses)
    if (isPath(name))
      extended = { ...extended, nemeses: { ...extended.nemeses, [name]: await nemesisIn(name) } };
  for (const name of checkers)
    if (isPath(name))
      extended = { ...extended, checkers: { ...extended.checkers, [name]: await checkerIn(name) } };
  if (workload === undefined || !isPath(workload)) return extended;
  const { like = Object.keys(baseSystem?.serves ?? {})[0], ...fields } = await workloadIn(workload);
  const completeWorkload: Workload = {
    about: 'a workload of your own',
    parameters: {},
    finale: () => ({ next: () => 'done' }),
    ...fields,
    generator: (options) => withErrorLocations(workload, () => fields.generator(options)),
    name: workload,
    like,
  };
  const systems =
    baseSystem === undefined
      ? extended.systems
      : {
          ...extended.systems,
          [system!]: withWorkload(baseSystem, workload, like!),
        };
  return { ...extended, systems, workloads: { ...extended.workloads, [workload]: completeWorkload } };
}

/** Wraps a user's generator so that its exceptions become usage errors with their source location. */
function withErrorLocations(path: string, make: () => Generator): Generator {
  const attempt = <T>(action: () => T): T => {
    try {
      return action();
    } catch (error) {
      if (error instanceof UsageError) throw error;
      const { error: message, at } = thrownBy(error);
      throw new UsageError(`${path}: its generator threw ${message}${at === undefined ? '' : ` at ${at}`}`, {
        cause: error,
      });
    }
  };
  const generator = attempt(make);
  return {
    next: (context) => attempt(() => generator.next(context)),
    ...(generator.observe && {
      observe: (event, context) => attempt(() => generator.observe?.(event, context)),
    }),
  };
}

/** Extends a system to serve the workload at `path` in the same way as the built-in workload `like`. */
function withWorkload(system: System, path: string, like: string): System {
  const functions = own(system.serves, like);
  if (functions === undefined)
    throw new UsageError(
      `${path}: workload.like: ${system.name} does not support ${like}${didYouMean(like, Object.keys(system.serves))}; ` +
        `it supports ${Object.keys(system.serves).join(', ')}`,
    );
  const builtInName = (workload: string) => (workload === path ? like : workload);
  const { promises } = system;
  return {
    ...system,
    serves: { ...system.serves, [path]: functions },
    ...(promises && {
      promises: (parameters, workload) => promises.call(system, parameters, builtInName(workload)),
    }),
    deploy: (options) => system.deploy({ ...options, workload: builtInName(options.workload) }),
  };
}

async function workloadIn(path: string): Promise<UserWorkload> {
  const workload = await exportedBy(path, 'workload');
  validatePart(path, 'workload', workload, ['generator', 'checkers']);
  return workload as UserWorkload;
}

async function nemesisIn(path: string): Promise<Nemesis> {
  const nemesis = await exportedBy(path, 'nemesis');
  validatePart(path, 'nemesis', nemesis, ['generator', 'permits', 'uses']);
  return { ...(nemesis as Nemesis), name: path };
}

async function checkerIn(path: string): Promise<() => Checker> {
  const checker = await exportedBy(path, 'checker');
  validatePart(path, 'checker', checker, ['check']);
  return () => checker as Checker;
}

function validatePart(
  path: string,
  exportName: keyof typeof PARTS,
  exported: unknown,
  functions: readonly string[],
): void {
  const fields = (exported ?? {}) as Readonly<Record<string, unknown>>;
  const missing = functions.find((name) => typeof fields[name] !== 'function');
  if (missing !== undefined)
    throw new UsageError(
      `${path}: ${exportName} has no function "${missing}"; it needs ${functions.join(', ')}`,
    );
  const [unknown] = unknownFields(exportName, exported, PARTS[exportName]);
  if (unknown !== undefined) throw new UsageError(`${path}: ${unknown.message}`);
}
