import { propertyOf } from '../errors/property-of.ts';
import type { NodeId } from '../faults/fault.ts';
import type { Observation } from './world.ts';

/** The environment variable that names the file to which programs write lines for their test (docs/record-from-any-language.md). */
export const OUTPUT_FILE_VARIABLE = 'MOMUS_OUTPUT';

/** The equivalent variable of the Antithesis SDKs. */
export const ANTITHESIS_LINES_TO = 'ANTITHESIS_SDK_LOCAL_OUTPUT';

/** The value of `ANTITHESIS_OUTPUT_DIR` in every Compose service. Workloads often assert only if that variable is set. */
export const ANTITHESIS_OUTPUT_DIR = '/dev/antithesis';

/** The files in that directory to which programs write their lines. Older suites use the second name. */
export const ANTITHESIS_OUTPUT_FILES = ['sdk.jsonl', 'sdk.json'].map(
  (name) => `${ANTITHESIS_OUTPUT_DIR}/${name}`,
);

/** If this library exists, Antithesis's SDKs report to it instead. */
export const ANTITHESIS_LIBRARY = '/usr/lib/libvoidstar.so';

/** The event by which a real-time world reports that a host has that library. */
export const SDK_STUB = 'program/sdk-stub';

/** The path of the line file on simulated machines. */
export const LINES_FILE = '/dev/momus';

/** The environment variables that point programs on simulated machines to that file. */
export const LINE_VARIABLES = {
  [OUTPUT_FILE_VARIABLE]: LINES_FILE,
  [ANTITHESIS_LINES_TO]: LINES_FILE,
} as const;

/** The only field of a line that `momus/test` writes. */
export const MESSAGE_FIELD = 'momus_message';

/** Formats a message of `momus/test` as a line. */
export function messageLine(message: object): string {
  return JSON.stringify({ [MESSAGE_FIELD]: message });
}

/** Copies the properties by which a test classifies an error into plain data. */
export function portableError(error: unknown, causes = 3): unknown {
  if (Object(error) !== error) return String(error);
  const texts = ['name', 'message', 'stack', 'code'].map((name) => [name, propertyOf(error, name)]);
  const cause = propertyOf(error, 'cause');
  return {
    ...Object.fromEntries(texts.filter(([, value]) => typeof value === 'string')),
    ...(cause !== undefined && causes > 0 && { cause: portableError(cause, causes - 1) }),
  };
}

/** The observations that carry a program's lines and output in a spec test. They go to the ledger, not to the history. */
export const PROGRAM_LINE = 'program/line';
export const PROGRAM_OUTPUT = 'program/output';

/** Returns the observation for a line that a program on a node wrote for its test. */
export function lineObservation(node: NodeId, line: string): Observation {
  return { f: PROGRAM_LINE, node, value: line };
}

/** The environment variable that identifies a program of a test, including all its processes, within the run. */
export const PROGRAM_MARK = 'MOMUS_PROGRAM';

/** The environment variable that names the file for a program's JSON messages. If it is empty, they go to `MOMUS_OUTPUT`. */
export const MESSAGES_FILE_VARIABLE = 'MOMUS_TELLS_TO';

/** The `f` of an observation that describes a client's uncaught exception. It goes to the ledger, not to the history. */
export const CLIENT_ERROR = 'client/uncaught';

/** The observation of a mistake in a hook of a server's module. Its value is the message with which the run fails. */
export const HOOK_ERROR = 'module/error';
