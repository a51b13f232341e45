import {
  createModule,
  type LoadedTest,
  type TestOptions,
} from '../../core/function-test/test-file/declared-tests.ts';
import { createSuites } from '../../core/function-test/test-file/suites.ts';
import { chosenWorld } from '../../core/spec/auto-world.ts';
import { TEST_WORLDS, type TestWorld, worldOfTest } from '../../core/world/function-tests.ts';
import { AUTO } from '../../core/world/world.ts';
import * as tools from '../../worlds/hosts/real-time/current-tools.ts';
import { isRealWorld } from '../../worlds/hosts/real-time/providers.ts';

/**
 * Returns the declaration of a real-time test, including its function, or undefined for any other test. Such a test runs in the
 * runner's process, so it can use anything that its file and hooks have set up. `rest` holds the arguments after the test's name.
 */
export function realTimeTest(
  name: string,
  rest: readonly unknown[],
  world: TestWorld,
): LoadedTest | undefined {
  if (!isRealWorld(world)) return undefined;
  const { exports, declared } = createModule(tools, createSuites());
  (exports as { readonly test: (...declared: unknown[]) => void }).test(name, ...rest);
  return { ...declared[0]!, world };
}

/** Determines a test's world from the arguments of its declaration. */
export function worldFor(name: string, rest: readonly unknown[]): TestWorld {
  const options = rest.length > 1 ? (rest[0] as TestOptions) : {};
  const declaredWorld = chosenWorld(options.world) ?? (options.running === undefined ? undefined : 'running');
  return requestedWorld() ?? worldOfTest({ name, seeds: [], world: declaredWorld });
}

/** Returns the world that `MOMUS_WORLD` selects for all tests, if any. */
export function requestedWorld(): TestWorld | undefined {
  const asked = process.env.MOMUS_WORLD;
  if (asked === undefined || asked === '' || asked === AUTO) return undefined;
  const world = TEST_WORLDS.find((one) => one === asked);
  if (world !== undefined) return world;
  throw new Error(`MOMUS_WORLD: unknown world "${asked}"; choose from ${[AUTO, ...TEST_WORLDS].join(', ')}`);
}
