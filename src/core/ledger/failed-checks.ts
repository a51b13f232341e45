// Finds the failed assertion or panic in the last output of a program.

/** A failed assertion or a panic. */
export interface FailedCheck {
  /** Its condition and message, without the runtime's wording and the source position. Empty if the runtime prints neither. */
  readonly statement: string;
  /** The lines of its report, with the stack and the causes. */
  readonly report: string;
  /** The function that contains the check, if the report names it. */
  readonly routine: string | undefined;
}

/** The first match counts. A check that prints only a number or a position, such as MongoDB's `fassert`, is not listed. */
const FORMS: readonly RegExp[] = [
  // glibc, musl, Redis and PostgreSQL.
  /(?:(?<routine>\w+)(?:\([^()]*\)[ \w]*)?: )?Assertion [`'"](?<statement>.*)['"] failed/,
  /Assertion failed: (?<statement>.*) \(\S+: (?<routine>\S+): \d+\)$/,
  /:\d+ '(?<statement>.*)' is not true/,
  /Guru Meditation: (?<statement>[^#]*)/,
  /TRAP: (?:failed Assert|FailedAssertion)\("(?<statement>[^"]*)"/,
  // Python, Java and Node.js.
  /\bAssertionError\b(?: \[ERR_ASSERTION\])?:?(?: The expression evaluated to a falsy value:| Expected values to be [\w -]+:)?(?<statement>.*)/,
  /\b(?:KeyError|IndexError|IllegalStateException): (?<statement>.*)/,
  // C++.
  /^terminate called .*'std::(?:logic_error|out_of_range|length_error|bad_optional_access)':?(?<statement>.*)/,
  // Rust.
  /\bassertion (?:`left [!=]= right` failed|failed: `\(left [!=]= right\)`):?(?<statement>.*)/,
  /\bpanicked at '(?:assertion failed: )?(?<statement>.*)', \S+$/,
  /\bpanicked at \S+: (?:assertion failed: )?(?<statement>.*)/,
  // Erlang and Elixir.
  /(?:\{(?:badmatch|case_clause|assert\w*),|no match of right hand side value:?|no case clause matching:?)(?<statement>.*?)(?:,\s*\[\{\w+,(?<routine>\w+),\d.*)?$/,
  // glog, InnoDB and the macros of other programs.
  /\b(?:(?:assert(?:ion)?|invariant) (?:failed|violated|violation|broken)|invariant failure|failing assertion)\b:?(?<statement>.+)/i,
  /\b(?:Check failed|BUG): (?<statement>.*)/,
  // Go, and the log level of PostgreSQL.
  /(?:^|\s)(?:panic|PANIC): (?<statement>.*)/,
];

/** A line that continues a report. */
const CONTINUATION = /^(?:\s|Caused by: )/;

/** Python's and Node's source line, and the operands of Rust's `assert_eq!`. */
const DETAIL = /^\s+(?:(assert\b.*)|(?:left|right): (.*))/;

/** The function in a frame of Java or Node.js, Rust, Go, and Redis's bug report. These stacks begin with the innermost frame. */
const FRAME = /^\s+at (?:\S*\.)?([\w$<>]+) ?\(|^\s+\d+: \S*::(\w+)$|^\S+\.(\w+)\(.*\)$|^ {2}in (\w+)$/;
const PYTHON_FRAME = /^\s+File ".*, in (\S+)$/;

/** Returns the failed assertion or panic that an exit's message or log lines report, if any. */
export function failedCheckIn(error: string, log: readonly string[]): FailedCheck | undefined {
  const continuations = log.filter((line) => CONTINUATION.test(line));
  const entries = [error.replace(/\s+/g, ' '), ...log.filter((line) => !CONTINUATION.test(line))];
  for (const entry of entries) {
    const found = FORMS.map((form) => form.exec(entry)).find((match) => match !== null);
    if (!found) continue;
    const { statement = '', routine = innermostFunction(log) } = found.groups!;
    const message = statement.trim();
    const details = continuations.flatMap((line) => DETAIL.exec(line)?.slice(1).join('') ?? []);
    // A structured logger prints the message with its error before it panics.
    const repeats = log.filter((line) => message.includes(' ') && line.includes(message));
    return {
      statement: [...details.filter((detail) => detail !== message), message].join(' ').trim(),
      report: [entry.slice(found.index), ...repeats, ...continuations].join('\n'),
      routine,
    };
  }
  return undefined;
}

function innermostFunction(log: readonly string[]): string | undefined {
  const namesBy = (frame: RegExp): string[] =>
    log.flatMap((line) => frame.exec(line)?.slice(1).join('') ?? []);
  return namesBy(PYTHON_FRAME).at(-1) ?? namesBy(FRAME)[0];
}
