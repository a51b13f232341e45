import { HOUR, MINUTE, type Nanos } from './nanos.ts';
import { isSimulated, type WorldKind } from './world.ts';

/** The parameters of a function test: positive integers, by name. */
export type Counts = Readonly<Record<string, number>>;

/** Worlds in which function tests can run; the first is the default. */
export const TEST_WORLDS = ['sim', 'virtual', 'linux', 'running'] as const satisfies readonly WorldKind[];
export type TestWorld = (typeof TEST_WORLDS)[number];

/** The modifier of a test, as in `test.skip`, `test.todo` and `test.only`. */
export type Mark = 'skip' | 'todo' | 'only';

/** The file system models, which differ in what a power loss loses. `posix` keeps only what POSIX guarantees. */
export type FileSystemName = 'ext4' | 'xfs' | 'btrfs' | 'posix';

/** A function test as its file declares it. Plain data. */
export interface DeclaredTest {
  readonly name: string;
  /** The default seeds of its runs. */
  readonly seeds: readonly (string | number)[];
  /** The world of its runs, unless the user overrides it. Default: the simulator. */
  readonly world?: TestWorld | undefined;
  /** Default: UTC. */
  readonly timeZone?: string | undefined;
  /** The file system of all hosts. Default: the seed chooses ext4 or XFS for each host. */
  readonly fileSystem?: FileSystemName | undefined;
  /** The start date, in ms since 1970. */
  readonly date?: number | undefined;
  /** Virtual time after which the test fails. */
  readonly timeLimit?: Nanos | undefined;
  /** The test's sizes by name, such as the number of deposits that it makes. */
  readonly parameters?: Counts | undefined;
  /** Whether a pass with a blind spot is `unknown`. */
  readonly strict?: boolean | undefined;
  /** The blind spots that the test accepts, as a map from name to reason. */
  readonly accept?: Readonly<Record<string, string>> | undefined;
  /** Whether a run passes although no operation succeeded. */
  readonly fewSuccesses?: boolean | undefined;
  /** Whether its seeds share their startup. By default, they do if the startup is slow. */
  readonly slowStart?: boolean | undefined;
  /** Whether its crash points are searched; a number limits the crash states. */
  readonly crashPoints?: true | number | undefined;
  /** Whether its operations are interleaved; a number limits the trials. */
  readonly interleave?: true | number | undefined;
  /** How long an interrupted system may take to recover. */
  readonly recoveryTime?: Nanos | undefined;
  readonly mark?: Mark | undefined;
}

/** The function tests of one file. */
export interface FunctionTests {
  /** Absolute path. */
  readonly file: string;
  readonly tests: readonly DeclaredTest[];
}

/** Returns the world in which a test runs unless the user overrides it. */
export function worldOfTest(test: DeclaredTest | undefined): TestWorld {
  return test?.world ?? TEST_WORLDS[0];
}

/** The default time limit: an hour of virtual time, or ten minutes of real time. */
export function defaultTimeLimit(world: WorldKind): Nanos {
  return isSimulated(world) ? HOUR : 10 * MINUTE;
}

/** Returns the tests that run if the user does not select a test by name. */
export function testsToRun(tests: readonly DeclaredTest[]): readonly DeclaredTest[] {
  const only = tests.filter(({ mark }) => mark === 'only');
  return only.length > 0 ? only : tests.filter(({ mark }) => mark === undefined);
}
