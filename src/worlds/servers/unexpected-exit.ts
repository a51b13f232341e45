import { constants } from 'node:os';
import { NEWEST, type Semantics } from '../../core/world/semantics.ts';
import { crashCause, lastLines, lastWords } from './last-words.ts';
import { diagnosisIn } from './unsupported-features.ts';

/** How one of a node's processes ended though nobody had asked for it. */
export interface UnexpectedExit {
  readonly process: string;
  readonly code: number | null;
  readonly signal: string | null;
  /** Why, in one line: what the process said of it, or what it said last. */
  readonly error: string;
  /** The lines of its log that show a person what went wrong. */
  readonly log: readonly string[];
  /** The place of an uncaught exception and the calls that led there, where the world could see them. */
  readonly thrown?: { readonly at: string | null; readonly stack: readonly string[] };
}

/** Lines shown of a log in which nothing went wrong. */
const LAST_LINES = 5;

/** Signals that end a process from outside, or before it can say a word. */
const SILENT = ['SIGKILL', 'SIGSEGV', 'SIGBUS', 'SIGTERM', 'SIGINT', 'SIGHUP', 'SIGSYS', 'SIGXCPU'];

/** Finds out why a process ended, from its output since its start. */
export function unexpectedExit(
  end: Pick<UnexpectedExit, 'process' | 'code' | 'signal'>,
  printed: string,
  { ignoresStackTraces }: Pick<Semantics, 'ignoresStackTraces'> = NEWEST,
): UnexpectedExit {
  const absent = /^(?:nsenter|setpriv): failed to execute (.*)/m.exec(printed)?.[1];
  if (absent !== undefined) return { ...end, error: `cannot execute ${absent}`, log: [] };
  const diagnosis = diagnosisIn(printed);
  if (diagnosis !== undefined)
    return { ...end, error: diagnosis, log: lastLines(printed, LAST_LINES + 1).slice(0, -1) };
  const words = ignoresStackTraces ? lastWords(printed) : crashCause(printed);
  const signal = signalOf(end);
  if (words !== undefined && (words.fatal || !SILENT.includes(signal ?? '')))
    return { ...end, error: words.message, log: words.lines };
  const log = lastLines(printed, LAST_LINES);
  const last = log.at(-1);
  return { ...end, error: last === undefined ? 'it printed nothing' : `it last printed: ${last}`, log };
}

/** `ended with code 1`, `was ended by SIGSEGV`, `could not be started`. */
export function howItEnded(end: Pick<UnexpectedExit, 'code' | 'signal'>): string {
  const signal = signalOf(end);
  if (signal === null && end.code === null) return 'could not be started';
  return signal === null ? `ended with code ${end.code}` : `was ended by ${signal}`;
}

/** Shells and the like pass on a signal as a code above 128. */
function signalOf({ code, signal }: Pick<UnexpectedExit, 'code' | 'signal'>): string | null {
  const named = Object.entries(constants.signals).find(([, number]) => number + 128 === code);
  return signal ?? named?.[0] ?? null;
}
