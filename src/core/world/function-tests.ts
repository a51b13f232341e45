import { HOUR, MINUTE, type Nanos } from './nanos.ts';
import { isSimulated, type WorldKind } from './world.ts';

/** Parameters of a function test: whole numbers from 1 on, by their names. */
export type Counts = Readonly<Record<string, number>>;

/** Worlds in which function tests can run; the first is the default. */
export const TEST_WORLDS = ['sim', 'virtual', 'linux', 'running'] as const satisfies readonly WorldKind[];
export type TestWorld = (typeof TEST_WORLDS)[number];

/** A mark of a test: it is skipped, still to be written, or one of the only tests to run. */
export type Mark = 'skip' | 'todo' | 'only';

/** File systems that lose different data with the power; `posix` keeps only what POSIX guarantees. */
export type FileSystemName = 'ext4' | 'xfs' | 'btrfs' | 'posix';

/** A function test as its file declares it. Plain data. */
export interface DeclaredTest {
  readonly name: string;
  /** Seeds of its runs unless the user names others. */
  readonly seeds: readonly (string | number)[];
  /** The world of its runs unless the user names another; default: the simulator. */
  readonly world?: TestWorld | undefined;
  /** Default: UTC. */
  readonly timeZone?: string | undefined;
  /** Of all machines; default: a seed draws ext4 or XFS for each. */
  readonly fileSystem?: FileSystemName | undefined;
  /** The date at its beginning, ms since 1970. */
  readonly date?: number | undefined;
  /** Virtual time after which it has failed. */
  readonly timeLimit?: Nanos | undefined;
  /** Numbers that the test takes, such as how many deposits it makes, by their names. */
  readonly parameters?: Counts | undefined;
  /** Whether a pass with a blind spot is `unknown`. */
  readonly strict?: boolean | undefined;
  /** The blind spots that it accepts: the reason for each, by its name. */
  readonly accept?: Readonly<Record<string, string>> | undefined;
  /** Whether a run passes although no operation succeeded. */
  readonly fewSuccesses?: boolean | undefined;
  /** Whether its crash points are searched; a number limits the crash states. */
  readonly crashPoints?: true | number | undefined;
  readonly mark?: Mark | undefined;
}

/** The function tests of one file. They start what they need by themselves. */
export interface FunctionTests {
  /** Its absolute path. */
  readonly file: string;
  readonly tests: readonly DeclaredTest[];
}

/** The world of a test's runs unless the user names another. */
export function worldOfTest(test: DeclaredTest | undefined): TestWorld {
  return test?.world ?? TEST_WORLDS[0];
}

/** The time limit of tests that declare none. Nobody waits for an hour of real time. */
export function usualTimeLimit(world: WorldKind): Nanos {
  return isSimulated(world) ? HOUR : 10 * MINUTE;
}

/** The tests that run unless the user names one. */
export function testsToRun(tests: readonly DeclaredTest[]): readonly DeclaredTest[] {
  const only = tests.filter(({ mark }) => mark === 'only');
  return only.length > 0 ? only : tests.filter(({ mark }) => mark === undefined);
}
