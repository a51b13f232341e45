import { constants } from 'node:os';
import { type ExcuseFields, excuseFields, fatalSignalOf } from '../../../histories/excuses.ts';
import { DIAGNOSIS, lastLineText, REFUSED_CALLS } from '../../../histories/recorded-texts.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { endsAfterDiskError } from '../../core/ledger/error-patterns.ts';
import { type Circumstances, judgeExit } from '../../core/ledger/exit-judge.ts';
import type { Observation } from '../../core/world/world.ts';
import { bugReportIn } from './bug-report.ts';
import { type CrashCause, crashCause, lastLines } from './crash-cause.ts';
import { ownMessageIn } from './own-message.ts';
import { diagnosisIn } from './unsupported-features.ts';

/** Describes a process of a node that exited without being asked to. */
export interface UnexpectedExit {
  readonly process: string;
  readonly code: number | null;
  readonly signal: string | null;
  /** The cause on one line: the process's error message, or its last output. */
  readonly error: string;
  /** The `error` that earlier releases gave: a banner, a signal, or a bug report's cause with one frame. */
  readonly formerError?: string | undefined;
  /**
   * The top frames that identify a crash together with its signal or, if `formerError` is set, with the cause in its bug report. Absent
   * for other crashes with a message, and empty if the frames are unknown.
   */
  readonly frames?: readonly string[] | undefined;
  /** The log lines that show what went wrong. */
  readonly log: readonly string[];
  /** See `Exit`. */
  readonly hasLoggedDiskError?: boolean | undefined;
  readonly tail?: readonly string[] | undefined;
  /** For a traced process, the system calls that Momus has refused it. */
  readonly refused?: readonly string[] | undefined;
  /** Whether a fault has recently killed another process of its node. */
  readonly followsKill?: boolean | undefined;
  /** The position and stack of an uncaught exception, if the world could observe it. */
  readonly thrown?: { readonly at: string | null; readonly stack: readonly string[] };
}

/** Receives the exits of a node's processes. `wasAsked` means that the process had been asked to shut down. */
export type ExitListener = (exit: UnexpectedExit, wasAsked?: boolean) => void;

/** Describes a child process that a crash signal has ended. `process` names the program that it belongs to. */
export interface ChildCrash extends UnexpectedExit {
  readonly isSignalledByParent: boolean;
  /** Whether the program itself exited just afterwards. */
  readonly precedesExit: boolean;
}

/** Judges an exit, and builds its history event. `extra` is added to the event's value. */
export function exitEvent(
  node: NodeId,
  exit: UnexpectedExit,
  circumstances: Circumstances,
  extra: object = {},
): Observation & { readonly value: ExcuseFields } {
  const { process, code, signal, log, thrown, error, formerError, frames } = exit;
  const value = {
    process,
    code,
    signal,
    log,
    ...(formerError !== undefined && thrown === undefined && { formerError }),
    ...(frames && { frames }),
    ...thrown,
    ...extra,
    ...excuseFields(judgeExit(exit, circumstances)),
  };
  return { f: thrown === undefined ? 'process/exit' : 'process/crash', node, value, error };
}

/**
 * Like `exitEvent`, for a child process. Returns null for an abort that made the program fail, if that failure is reported
 * (`isExitReported`): both have the same cause in the log.
 */
export function childCrashEvent(
  node: NodeId,
  crash: ChildCrash,
  circumstances: Circumstances,
  isExitReported: boolean,
): Observation | null {
  if (crash.precedesExit && isExitReported && signalOf(crash) === 'SIGABRT') return null;
  return exitEvent(node, crash, circumstances, { isChild: true });
}

/** Number of lines shown from a log that has no error. */
const LAST_LINES = 5;

/** This many lines usually include a whole graceful shutdown. */
const TAIL_LINES = 100;

/** Signals that end a process from outside, or before it can log anything. */
const SILENT_SIGNALS = ['SIGKILL', 'SIGSEGV', 'SIGBUS', 'SIGTERM', 'SIGINT', 'SIGHUP', 'SIGSYS', 'SIGXCPU'];

/** Signals of a faulting instruction, which give a program no occasion for a message. */
const FAULT_SIGNALS = ['SIGSEGV', 'SIGBUS', 'SIGFPE'];

/** Matches the report of a shell or a signal handler, which is the same for unrelated crashes. */
const SIGNAL_REPORT =
  /Segmentation fault|\bSIG(?:SEGV|BUS|FPE)\b|\b(?:got|caught|received|fatal|by) signal:? \(?\d|fatal error has been detected/i;

/** How a process has ended, with its top frames if the world could observe them. */
type End = Pick<UnexpectedExit, 'process' | 'code' | 'signal' | 'frames'>;

/** Determines why a process exited, from its output since its start. */
export function unexpectedExit(end: End, output: string): UnexpectedExit {
  return {
    ...withCause(end, output),
    ...(end.code === 1 && { tail: lastLines(output, TAIL_LINES) }),
    ...(endsAfterDiskError(output) && { hasLoggedDiskError: true }),
  };
}

function withCause({ frames, ...end }: End, output: string): UnexpectedExit {
  const execFailure = /^(?:nsenter|setpriv): failed to execute (.*)/m.exec(output)?.[1];
  if (execFailure !== undefined) return { ...end, error: `cannot execute ${execFailure}`, log: [] };
  const diagnosis = diagnosisIn(output);
  if (diagnosis !== undefined) {
    const log = lastLines(output, LAST_LINES + 1).slice(0, -1);
    // The verdict quotes the last line, which would otherwise be the end of a stack trace.
    const own = crashCause(output);
    if (own?.fatal && !log.at(-1)?.includes(own.message)) log.push(own.message);
    return { ...end, error: diagnosis, log };
  }
  const report = bugReportIn(output);
  const cause = report ?? crashCause(output);
  const signal = signalOf(end);
  const site = report === undefined && silentCrashOf({ ...end, frames }, cause, output);
  if (cause !== undefined && (cause.fatal || !SILENT_SIGNALS.includes(signal ?? ''))) {
    const { message, lines } = cause;
    const error = ownMessageIn(output, message);
    const formerError = report?.formerMessage ?? message;
    if (error === undefined) {
      // A report has the same frames in every world. In a stripped program, only the tracer has any.
      const named =
        report &&
        (report.frames.length > 0 ? report.frames : message.startsWith('crashed by') ? frames : undefined);
      return {
        ...end,
        ...(named?.length ? { frames: named, formerError } : site),
        error: message,
        log: lines,
      };
    }
    const log = lines.some((line) => line.includes(error)) ? lines : [error, ...lines];
    return { ...end, error, formerError, log };
  }
  const log = lastLines(output, LAST_LINES);
  return { ...end, ...site, error: lastLineText(log.at(-1)), log };
}

/** Returns the frames of a crash, unless `cause` is its message rather than an earlier error that the program survived. */
function silentCrashOf(
  end: End,
  cause: CrashCause | undefined,
  output: string,
): Pick<End, 'frames'> | undefined {
  const { frames = [] } = end;
  const isFault = FAULT_SIGNALS.includes(signalOf(end) ?? '');
  // Without frames, the last line is the best evidence of why a program has aborted.
  if (frames.length === 0) return isFault && !cause?.fatal ? { frames } : undefined;
  if (cause === undefined || SIGNAL_REPORT.test(cause.message)) return { frames };
  const isLast = lastLines(output, isFault ? 1 : 2).some((line) => line.includes(cause.message));
  const isMessage = isFault
    ? cause.fatal && isLast
    : cause.fatal || (isLast && !isSurvivable(cause.message, output));
  return isMessage ? undefined : { frames };
}

/** Whether an error says that the program goes on, or the program has gone on after logging it before. */
function isSurvivable(message: string, output: string): boolean {
  return (
    /\b(?:retrying|will retry|ignoring|skipping|continuing)\b/i.test(message) ||
    output.indexOf(message) !== output.lastIndexOf(message)
  );
}

/** Describes the crash of a server's child process. The log shows the child's last words, and what its parent says about it. */
export function childCrash(
  { frames, ...end }: End,
  { before, after }: { readonly before: string; readonly after: string },
): UnexpectedExit {
  const last = lastLines(before, 3);
  const next = lastLines(after.split('\n', 2).join('\n'), 2);
  const cause = SILENT_SIGNALS.includes(signalOf(end) ?? '') ? undefined : crashCause(last.join('\n'));
  const error = `a child process ${exitText(end)}${cause?.fatal ? `: ${cause.message}` : ''}`;
  return { ...end, ...(frames?.length && !cause?.fatal && { frames }), error, log: [...last, ...next] };
}

/** Formats the exit code of a traced program as `exit code 1` or `exit code 139 (SIGSEGV)`. */
export function exitCodeText(code: number): string {
  const signal = fatalSignalOf({ code });
  return `exit code ${code}${signal === undefined ? '' : ` (${signal})`}`;
}

/** The end of the message for a program that exited before it was ready. Any refused call may be the cause, even one that others do without. */
export function refusalsText(error: string, refused: readonly string[] = []): string {
  const isExplained = refused.length === 0 || DIAGNOSIS.test(error);
  return isExplained ? '' : `; ${REFUSED_CALLS}${refused.join(', ')}`;
}

/** Formats an exit as `ended with code 1`, `was ended by SIGSEGV` or `could not be started`. */
export function exitText(end: Pick<UnexpectedExit, 'code' | 'signal'>): string {
  const signal = signalOf(end);
  if (signal === null && end.code === null) return 'could not be started';
  return signal === null ? `ended with code ${end.code}` : `was ended by ${signal}`;
}

/** Returns the terminating signal. Shells and wrappers report one as exit code 128 plus its number. */
function signalOf({ code, signal }: Pick<UnexpectedExit, 'code' | 'signal'>): string | null {
  const match = Object.entries(constants.signals).find(([, number]) => number + 128 === code);
  return signal ?? match?.[0] ?? null;
}
