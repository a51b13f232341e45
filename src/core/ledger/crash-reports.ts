/** The report of an uncaught error that a language runtime has printed. */
export interface CrashReport {
  /** The line that names the error. */
  readonly error: string;
  /** Whether the report proves that a process crashed or an assertion failed. If not, it may describe an error that the program expects. */
  readonly isCertain: boolean;
  /** Set if the error has ended a thread, which only a fault may explain. */
  readonly endsThread?: true;
}

/** Number of characters before and after a signature that are searched for the error line. */
const CONTEXT = 10_000;

const ERROR_LINE = /^[\w.]*(Error|Exception)\b.*/gm;

/** The error that follows the frames of a Python traceback. */
const LAST_OF_TRACEBACK = /^(?!Traceback )(\w.*)/m;

/** Patterns for the crash reports of language runtimes, each with a function that extracts the report from the surrounding text. */
const SIGNATURES: readonly (readonly [
  RegExp,
  (line: string, before: string, after: string) => CrashReport,
])[] = [
  // The last line of Node's report.
  [
    /^Node\.js v\d+\.\d+\.\d+$/m,
    (line, before) => ({ error: before.match(ERROR_LINE)?.at(-1) ?? line, isCertain: true }),
  ],
  // assert() of glibc and musl.
  [
    /^(\S+: \S+:\d+: .*: Assertion .* failed\.|Assertion failed: .* \(\S+: \S+: \d+\))$/m,
    (error) => ({ error, isCertain: true }),
  ],
  // Go.
  [/^panic: .*(?=\n+goroutine \d+ )/m, (error) => ({ error, isCertain: true })],
  // Threads of Python and Java, and Python's multiprocessing.
  [
    /^(Exception in thread .*|Process \S+:(?=\nTraceback))/m,
    (line, _, after) => {
      const error = line.endsWith(':') ? (LAST_OF_TRACEBACK.exec(after)?.[1] ?? line) : line;
      return { error, isCertain: /\bAssertionError\b/.test(error), endsThread: true };
    },
  ],
  // Threads of Rust and Ruby.
  [
    /^thread '.*panicked at .*|^#<Thread:.*> terminated with exception .*/m,
    (error, _, after) => ({ error, isCertain: /^\n?assertion /.test(after), endsThread: true }),
  ],
  // A Python traceback that begins at the top level of a program. A logged traceback begins in the function that caught the error.
  [
    /^(?: {2}\+ Exception Group )?Traceback \(most recent call last\):\n[ |]+File .*, in (?:<module>|_run_module_as_main)$(?!(?:\n .*)*\n(?:KeyboardInterrupt|SystemExit)\b)/m,
    (line, _, after) => ({ error: /^(?: {2}\| )?(\w.*)/m.exec(after)?.[1] ?? line, isCertain: false }),
  ],
  // A Python program that does not compile has no traceback.
  [
    /^(?:Syntax|Indentation|Tab)Error: (?<=^ {2}File ".*", line \d+\n(?: {4}.*\n){0,2}.*).*/m,
    (error) => ({ error, isCertain: false }),
  ],
  // PHP, .NET, C++, Ruby, and Go's fatal errors and panics at a signal.
  [
    /^(?:PHP )?Fatal error: +Uncaught .*|^Unhandled exception\. \S+Exception\b.*|^terminate called after throwing .*|^\S+:\d+:in [`'].*': .* \([A-Z][\w:]*\)$|^(?:fatal error|panic): .*(?=\n(?:\[signal .*)?\n+goroutine \d+ )/m,
    (error) => ({ error, isCertain: false }),
  ],
  // A Python traceback that may have been logged, `console.assert`, and a parent that names a fatal signal.
  [
    /^AssertionError(: .*)?$|^Assertion failed(: .*)?$|^Segmentation fault.*|\bterminated by signal (6|11)\b.*/m,
    (error) => ({ error, isCertain: false }),
  ],
];

/** The lines of a stack trace that name the causes of an exception. */
const CAUSES = /^(?:\n(?:\s.*|Caused by: .*))*/;

/**
 * Finds the most conclusive report of an uncaught error in the output of a host. `isExcused` receives each error with its
 * stack trace, and returns true to skip it.
 */
export function crashReportIn(
  output: string,
  isExcused: (text: string) => boolean = () => false,
): CrashReport | undefined {
  const reports = SIGNATURES.flatMap(([signature, read]) => {
    if (!signature.test(output)) return [];
    for (const found of output.matchAll(new RegExp(signature, 'gm'))) {
      const [from, to] = [found.index, found.index + found[0].length];
      const after = output.slice(to, to + CONTEXT);
      const report = read(found[0], output.slice(Math.max(0, from - CONTEXT), from), after);
      // A Rust panic has its message on the next line.
      const details = found[0].startsWith("thread '") ? after.split('\n', 2)[1] : CAUSES.exec(after)![0];
      if (!isExcused(`${report.error}\n${details}`)) return [report];
    }
    return [];
  });
  return (
    reports.find(({ isCertain }) => isCertain) ?? reports.find(({ endsThread }) => endsThread) ?? reports[0]
  );
}
