import {
  type Counts,
  type DeclaredTest,
  defaultTimeLimit,
  type FunctionTests,
  TEST_WORLDS,
  type TestWorld,
  testsToRun,
} from '../world/function-tests.ts';
import { DEFAULT_TRIALS } from '../world/interleaving.ts';
import type { Nanos } from '../world/nanos.ts';
import type { Parameters } from '../world/parameters.ts';
import type { Branch, Seed } from '../world/random.ts';
import { SEMANTICS } from '../world/semantics.ts';
import type { SystemModel } from '../world/system-model.ts';
import { AUTO, isSimulated } from '../world/world.ts';
import { mergeAccept } from './accept.ts';
import { chosenWorld } from './auto-world.ts';
import { type PlainParameters, readPlainParameters } from './plain-parameters.ts';
import type { SpecInput } from './schema.ts';
import type { Script } from './script.ts';
import { ALL_SETTINGS, SETTINGS } from './settings/settings.ts';
import type { SpecErrors } from './spec-errors.ts';
import { type Choices, choicesOf, type RunSettings, SPEC_DEFAULTS, type TestSpec } from './test-spec.ts';
import { rejectVirtualTimeSettings } from './validate-machine.ts';
import { validateScript } from './validate-script.ts';

/** A function test with every default filled in. Its code decides what happens, so it has no `System`, `Workload` or nemeses. */
export interface FunctionTest {
  readonly kind: 'function';
  readonly spec: TestSpec;
  /** The test as its file declares it. */
  readonly declared: DeclaredTest;
  /** All tests of that file. */
  readonly file: FunctionTests;
}

/** Zeros for all size settings, since a function test's code determines its hosts and operations. Only the time limit applies. */
const NO_SIZES = Object.fromEntries(Object.keys(SPEC_DEFAULTS).map((name) => [name, 0])) as RunSettings;

/** For each setting that a function test does not accept, the call to use instead. */
const REPLACEMENT_CALLS = new Map(
  ALL_SETTINGS.flatMap(([path, { inFunctions }]) =>
    typeof inFunctions === 'string' ? [[path.split('.')[0] as keyof SpecInput, inFunctions] as const] : [],
  ),
);

/** Resolves a spec for a function test. If the spec names no test, it uses the first test in the file. */
export function resolveFunctionTest(
  input: SpecInput & { readonly system: string; readonly seed: Seed },
  file: FunctionTests,
  mistakes: SpecErrors,
): FunctionTest {
  const { tests } = file;
  const byName = Object.fromEntries(tests.map((test) => [test.name, test]));
  const name = input.workload ?? (testsToRun(tests)[0] ?? tests[0])?.name ?? '';
  const test = mistakes.named('test', name, byName, ['workload']);
  for (const [setting, replacement] of REPLACEMENT_CALLS)
    if (isGiven(setting === 'model' ? modelOverrides(input.model) : input[setting]))
      mistakes.add([setting], `${setting}: a function test sets this in its code: ${replacement}`);
  // A stored spec lists the programs that were traced, and replays that way even if the test now declares another world.
  const isPinned = input.world === AUTO && input.traced !== undefined;
  const chosen = isPinned ? 'sim' : (chosenWorld(input.world) ?? test?.world);
  const world = chosen ?? 'sim';
  const traced = input.traced ?? (chosen === undefined ? 'as needed' : undefined);
  if (!TEST_WORLDS.includes(world as TestWorld))
    mistakes.add(
      ['world'],
      `${input.system}: function tests don't run in the ${world} world; they run in ${[AUTO, ...TEST_WORLDS].join(', ')}`,
    );
  rejectVirtualTimeSettings(
    input,
    world,
    world === 'virtual' || (world === 'sim' && (traced ?? 'none') !== 'none'),
    mistakes,
  );
  if (traced !== undefined && traced !== 'none' && traced.length > 0 && world !== 'sim')
    mistakes.add(
      ['traced'],
      `traced: applies only to the auto world; in the ${world} world all programs are real`,
    );
  if (input.crash !== undefined && !isSimulated(world))
    mistakes.add(['crash'], 'crash: applies only to runs in virtual time');
  // The test's own option does not apply to a spec that describes a single run.
  const isSingleRun = [input.trial, input.crash, input.script, input.branch, input.steering].some(Boolean);
  // The trials of release 0.5.0 lack the names that locate their operations, so a search replaces them.
  const trial = input.trial?.names && input.trial;
  const searches = input.trial !== undefined && trial === undefined;
  const interleave = input.interleave ?? (isSingleRun ? searches : test?.interleave);
  if ((interleave || input.trial) && !isSimulated(world))
    mistakes.add(['interleave'], `interleaving needs virtual time, which the ${world} world does not have`);
  if (input.timeLimit === 0) mistakes.add(['timeLimit'], 'the time limit must be greater than 0');
  const script = input.script as Script | undefined;
  if (script !== undefined) validateScript(script, null, 0, mistakes);
  const systemParameters = mistakes.attempt(['systemParameters'], () =>
    parametersOf(test, tests, input.systemParameters ?? {}),
  );
  if (!mistakes.none || test === undefined || systemParameters === undefined) return mistakes.throwAll();

  const spec = functionTestSpec({
    system: input.system,
    systemParameters,
    workload: name,
    seed: input.seed,
    timeLimit: input.timeLimit ?? test.timeLimit,
    script,
    branch: input.branch,
    steering: input.steering,
    triedSites: input.script === undefined ? input.triedSites : undefined,
    crash: input.crash,
    interleave,
    trial,
    world,
    sharedStarts: input.sharedStarts,
    images: input.images,
    variables: input.variables,
    failFast: input.failFast,
    ...mergeAccept(test.accept, input.accept),
    ...choicesOf({
      ...input,
      traced: world === 'sim' ? traced : undefined,
      strict: input.strict ?? test.strict,
      fewSuccesses: input.fewSuccesses ?? test.fewSuccesses,
    }),
  });
  return { kind: 'function', spec, declared: test, file };
}

/** Parses the parameters of one test. Parameters that only other tests in its file declare are ignored. */
function parametersOf(
  test: DeclaredTest | undefined,
  tests: readonly DeclaredTest[],
  given: PlainParameters,
) {
  const all = Object.assign({}, ...tests.map(({ parameters }) => countParameters(parameters)));
  const values = readPlainParameters(all, given, 'parameters of the test');
  return Object.fromEntries(
    Object.entries(test?.parameters ?? {}).map(([name, defaultValue]) => [
      name,
      Object.hasOwn(given, name) ? (values[name] as number) : defaultValue,
    ]),
  );
}

/** Converts a function test's parameters to the declarations that systems use. */
export function countParameters(counts: Counts = {}): Parameters {
  return Object.fromEntries(
    Object.entries(counts).map(([name, defaultValue]) => [
      name,
      { type: 'integer', default: defaultValue, min: 1, about: '' },
    ]),
  );
}

/** The system model of function tests: lossy networks, crashes with recovery, and no timing guarantees. */
const MODEL: SystemModel = {
  network: 'fair-loss',
  nodes: 'crash-recovery',
  timing: 'asynchronous',
};

/** Builds the spec of a function test from the few settings that apply to it. */
export function functionTestSpec({
  system,
  systemParameters = {},
  workload,
  seed,
  script,
  branch,
  steering,
  triedSites,
  crash,
  interleave,
  trial,
  world,
  semantics = SEMANTICS,
  sharedStarts,
  images,
  variables,
  timeLimit = defaultTimeLimit(world),
  failFast = false,
  accept,
  ...choices
}: Pick<TestSpec, 'system' | 'workload' | 'seed' | 'world'> & {
  readonly systemParameters?: TestSpec['systemParameters'] | undefined;
  readonly semantics?: number | undefined;
  readonly timeLimit?: Nanos | undefined;
  readonly script?: Script | undefined;
  readonly sharedStarts?: number | undefined;
  readonly images?: TestSpec['images'] | undefined;
  readonly variables?: TestSpec['variables'] | undefined;
  readonly branch?: Branch | undefined;
  readonly triedSites?: TestSpec['triedSites'] | undefined;
  readonly steering?: TestSpec['steering'] | undefined;
  readonly crash?: TestSpec['crash'] | undefined;
  readonly interleave?: boolean | number | undefined;
  readonly trial?: TestSpec['trial'] | undefined;
  readonly failFast?: boolean | undefined;
  readonly accept?: TestSpec['accept'] | undefined;
} & Partial<Choices>): TestSpec {
  return {
    system,
    bugs: [],
    systemParameters,
    workload,
    workloadParameters: {},
    nemeses: [],
    ...NO_SIZES,
    timeLimit,
    seed,
    model: MODEL,
    beyondModel: false,
    failFast,
    ...(script === undefined ? {} : { script }),
    ...(branch === undefined ? {} : { branch }),
    ...(steering && { steering }),
    ...(triedSites && { triedSites }),
    ...(crash && { crash }),
    ...(interleave && { interleave: interleave === true ? DEFAULT_TRIALS : interleave }),
    ...(trial && { trial }),
    ...choicesInFunctions(choices),
    ...mergeAccept(accept),
    written: true,
    world,
    semantics,
    ...(sharedStarts === undefined ? {} : { sharedStarts }),
    ...(images === undefined ? {} : { images }),
    ...(variables === undefined ? {} : { variables }),
  };
}

/** Keeps only the choices that apply to function tests. */
function choicesInFunctions(given: Partial<Choices>): Choices {
  return Object.fromEntries(
    Object.entries(choicesOf(given)).filter(([name]) => SETTINGS[name as keyof Choices].inFunctions === true),
  );
}

/** Returns the parts of a system model that differ from `MODEL`. `MODEL` itself is allowed, since an already resolved spec contains it. */
function modelOverrides(model: SpecInput['model'] = {}): object {
  const differs = ([part, value]: [string, unknown]) =>
    value !== undefined && value !== MODEL[part as keyof SystemModel];
  return Object.fromEntries(Object.entries(model).filter(differs));
}

/** Whether a setting has a non-empty value. An already resolved spec contains every setting, with empty values. */
function isGiven(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.keys(value).length > 0;
  return Boolean(value);
}
