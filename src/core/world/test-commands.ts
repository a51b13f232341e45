import type { NodeId } from '../faults/fault.ts';

/** The directory of an image that holds Antithesis test templates, each in a subdirectory. */
export const TEMPLATES = '/opt/antithesis/test/v1';

/** The directory of an image that holds, or links to, the sources whose assertions Antithesis catalogs. */
export const CATALOG = '/opt/antithesis/catalog';

/** The event that a program writes, through `$ANTITHESIS_STOP_FAULTS`, to request a quiet period. */
export const STOP_FAULTS = 'antithesis_stop_faults';

const KINDS = [
  'first',
  'parallel_driver',
  'serial_driver',
  'singleton_driver',
  'anytime',
  'eventually',
  'finally',
] as const;

/** The prefix of a test command's file name, which determines when it runs. */
export type CommandKind = (typeof KINDS)[number];

/** An executable in a test template. A template may be spread over several hosts. */
export interface TestCommand {
  readonly host: NodeId;
  readonly template: string;
  /** The file name. */
  readonly name: string;
  readonly kind: CommandKind;
}

/** The Python files of a host whose assertions must be declared, because they may never run. */
export interface CatalogSources {
  readonly host: NodeId;
  readonly files: readonly string[];
}

/** The parts of an Antithesis test suite that are files of its services. */
export interface SuiteContent {
  readonly commands: readonly TestCommand[];
  readonly catalogs: readonly CatalogSources[];
}

/** A test suite, and control over the processes of its commands. */
export interface TestSuite extends SuiteContent {
  /** Whether a fault has killed the host's service, and has not restarted it yet. */
  isDown(host: NodeId): boolean;
  /** Sends SIGKILL to the processes of every running test command whose path `select` accepts. */
  kill(select: (path: string) => boolean): void;
}

/** Returns the kind of the command with this file name, or undefined for any other file, such as `helper_db.py`. */
export function kindOfCommand(name: string): CommandKind | undefined {
  return KINDS.find((kind) => name.startsWith(`${kind}_`));
}

export function pathOfCommand({ template, name }: TestCommand): string {
  return `${TEMPLATES}/${template}/${name}`;
}

/** Returns the sorted names of the templates that can run. A template needs a driver or an `anytime_` command. */
export function runnableTemplates(commands: readonly TestCommand[]): string[] {
  const drivers = commands.filter(({ kind }) => kind.endsWith('_driver') || kind === 'anytime');
  return [...new Set(drivers.map(({ template }) => template))].sort();
}
