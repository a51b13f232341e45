/**
 * Why the exit of a process is not a crash. The event of an excused exit has the kind in `excuse` and the text in
 * `expected`. Kinds are part of the stored format; texts may be reworded.
 */
export interface Excuse {
  readonly kind: ExcuseKind;
  readonly text: string;
  /** Set if the exit may also be a crash, which is a blind spot. */
  readonly isDoubtful?: true;
}

export type ExcuseKind =
  /** The process stopped deliberately after an injected I/O error or on a full disk. */
  | 'disk-error'
  /** A fault had damaged its files. */
  | 'corruption'
  /** A `mayEnd` entry of the system or the test matches. */
  | 'permitted'
  /** Its parent sent the fatal signal. */
  | 'parent-signal'
  /** The test was waiting for the process, and received the failure as an error. */
  | 'awaited'
  | 'left-cluster'
  /** Another process of its node, or PID 1 of its container, had exited. */
  | 'sibling-exited'
  | 'restart-policy'
  /** Only the ssh connection to the process ended. */
  | 'disconnected';

/** The fields that an excuse adds to the value of an exit event. */
export interface ExcuseFields {
  readonly expected?: string;
  readonly excuse?: ExcuseKind;
  readonly isDoubtful?: true;
}

/** Returns the event fields for an excuse, or no fields for a crash. */
export function excuseFields(excuse: Excuse | undefined): ExcuseFields {
  return excuse === undefined
    ? {}
    : { expected: excuse.text, excuse: excuse.kind, ...(excuse.isDoubtful && { isDoubtful: true }) };
}

/** The signals whose default action is to dump core (signal(7)), by their Linux numbers. */
export const CRASH_SIGNALS: ReadonlyMap<number, string> = new Map([
  [3, 'SIGQUIT'],
  [4, 'SIGILL'],
  [5, 'SIGTRAP'],
  [6, 'SIGABRT'],
  [7, 'SIGBUS'],
  [8, 'SIGFPE'],
  [11, 'SIGSEGV'],
  [24, 'SIGXCPU'],
  [25, 'SIGXFSZ'],
  [31, 'SIGSYS'],
]);

/** Returns the name of the crash signal that ended a process, if any. Shells report a signal as exit code 128 plus its number. */
export function crashSignalOf({
  code,
  signal,
}: {
  readonly code?: number | null | undefined;
  readonly signal?: string | null | undefined;
}): string | undefined {
  return [...CRASH_SIGNALS].find(([number, name]) => name === signal || code === 128 + number)?.[1];
}

/** The other signals that commonly end a process. */
const TERMINATING_SIGNALS: ReadonlyMap<number, string> = new Map([
  [1, 'SIGHUP'],
  [2, 'SIGINT'],
  [9, 'SIGKILL'],
  [10, 'SIGUSR1'],
  [12, 'SIGUSR2'],
  [13, 'SIGPIPE'],
  [14, 'SIGALRM'],
  [15, 'SIGTERM'],
]);

/** Like `crashSignalOf`, for any signal that ends a process. */
export function fatalSignalOf(end: Parameters<typeof crashSignalOf>[0]): string | undefined {
  return end.signal ?? crashSignalOf(end) ?? TERMINATING_SIGNALS.get((end.code ?? 0) - 128);
}
