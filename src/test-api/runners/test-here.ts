import {
  createModule,
  type Declared,
  type TestOptions,
} from '../../core/function-test/test-file/declared-tests.ts';
import { createSuites } from '../../core/function-test/test-file/suites.ts';
import { chosenWorld } from '../../core/spec/auto-world.ts';
import { TEST_WORLDS, type TestWorld, worldOfTest } from '../../core/world/function-tests.ts';
import { AUTO } from '../../core/world/world.ts';
import * as tools from '../../worlds/hosts/real-time/current-tools.ts';
import { isReal } from '../../worlds/hosts/real-time/providers.ts';

/**
 * Declares a test that runs in real time, with its function: it runs in the process of the test runner, so that it can use whatever its file and the
 * runner's hooks have made. Undefined for all others. `rest`: what the test was declared with after its name.
 */
export function testHere(name: string, rest: readonly unknown[], world: TestWorld): Declared | undefined {
  if (!isReal(world)) return undefined;
  const { exports, declared } = createModule(tools, createSuites());
  (exports as { readonly test: (...declared: unknown[]) => void }).test(name, ...rest);
  return { ...declared[0]!, world };
}

/** Finds the world of a test by the arguments of its declaration. */
export function worldFor(name: string, rest: readonly unknown[]): TestWorld {
  const options = rest.length > 1 ? (rest[0] as TestOptions) : {};
  const usual = chosenWorld(options.world) ?? (options.running === undefined ? undefined : 'running');
  return askedWorld() ?? worldOfTest({ name, seeds: [], world: usual });
}

/** Reads the world that the environment names for all tests; undefined: each test has its own. */
export function askedWorld(): TestWorld | undefined {
  const asked = process.env.MOMUS_WORLD;
  if (asked === undefined || asked === '' || asked === AUTO) return undefined;
  const world = TEST_WORLDS.find((one) => one === asked);
  if (world !== undefined) return world;
  throw new Error(
    `MOMUS_WORLD: there is no world "${asked}" for tests; there are ${[AUTO, ...TEST_WORLDS].join(', ')}`,
  );
}
