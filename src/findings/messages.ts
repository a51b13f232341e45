// Removes from error messages the parts that vary between runs. The results are part of finding IDs and of known-findings files.

const MAX_LENGTH = 200;

/** A quotation, which may lack its end because the error was cut to one line. */
const QUOTATION = /(?<!\w)(["'`])(.*?)(?:\1(?!\w)|$)/g;

/** A hexadecimal number without digits, or the name of a data file with a number. `normalized` would keep both. */
const GENERATED_NAME = /\b([a-f]{6,}\b|[a-f][\da-f]{5,}(?=\.[a-z]+\b)|[a-z]\w*\d{4}\w*(?=\.[a-z]+\b))/gi;

/** The words that introduce an error code. `ERROR` is left out, because a process ID often follows that log level. */
const BEFORE_CODE = /(\b[Ee]rr(or|no)?|[Cc]ode|\b[Ss]tatus|\bSQLSTATE)"?[\s:=([]{1,3}$/;

/** A code such as `E1234` or `ORA-00600`. */
const NAMED_CODE = /^[A-Z]{1,6}-?\d{3,6}$/;

/** The text around a number that says where or when an error was logged, as in `db.go:12`, `[4711]`, `106:M` and `12 Jan`. */
const INCIDENTAL = {
  before: /(\S:|\b(line|pid|tid|thread|process|goroutine)[ =]|(^|[\s\]])\[)$/i,
  after: /^(:\S| (Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b)/,
};

/** Returns an error's first line without directories, and with `#` for each word that has a digit. */
export function normalized(error: string): string {
  return masked(error, () => false);
}

/** Like `normalized`, but keeps error codes. */
export function withCodes(error: string): string {
  return masked(error, isCode);
}

/** Like `withCodes`, but also keeps the integers that are no source positions, process IDs or days. */
export function withNumbers(error: string): string {
  return masked(
    error,
    (word, before, after) =>
      isCode(word, before) ||
      (/^(0|[1-9]\d{0,8})$/.test(word) && !INCIDENTAL.before.test(before) && !INCIDENTAL.after.test(after)),
  );
}

/** The pattern that covers two results of `withNumbers` for one error: it has `#` where they differ. */
export function commonPattern(a: string, b: string): string {
  const [own, other] = [a.split(/(\d+|#)/), b.split(/(\d+|#)/)];
  return own.map((part, i) => (i % 2 === 1 && part !== other[i] ? '#' : part)).join('');
}

function isCode(word: string, before: string): boolean {
  return NAMED_CODE.test(word) || (/^(-?\d{1,9}|0x[\da-f]{1,8})$/i.test(word) && BEFORE_CODE.test(before));
}

/** A sequence of numbers, such as a timestamp, is always masked as a whole. */
function masked(error: string, keeps: (word: string, before: string, after: string) => boolean): string {
  const words: string[] = [];
  const marked = firstLine(error)
    .slice(0, 2 * MAX_LENGTH)
    .replace(/[\w.@+:-]*(\/[\w.@+-]*)*\/(?=[\w.@+-])/g, '')
    .replace(/[\w.+-]+|#/g, (word) => {
      if (word !== '#' && (!/\d/.test(word) || /^[a-z]\w*\.[a-z]+$/i.test(word))) return word;
      words.push(word.replace(/\.$/, ''));
      return '#';
    });
  let next = 0;
  return marked
    .replace(/#([#\s,:]*#)?/g, (sequence, _, at: number) => {
      const own = words.slice(next, (next += sequence.split('#').length - 1));
      const word = own[0]!;
      return own.length === 1 && keeps(word, marked.slice(0, at), marked.slice(at + 1)) ? word : '#';
    })
    .slice(0, MAX_LENGTH);
}

/** Masks generated names, and the quotations that are data, such as a line of a file. Quoted sentences and conditions tell bugs apart, so they remain. */
export function withoutData(error: string): string {
  const line = firstLine(error);
  const stripped = line
    .replace(QUOTATION, (quotation, quote: string, text: string) => {
      const words = text.trim().split(/\s+/);
      const numbers = words.filter((word) => /\d/.test(word));
      const isCondition = /[=!<>]=|\s[<>]\s|&&|\|\|/.test(text);
      return numbers.length >= 3 && 2 * numbers.length >= words.length && !isCondition
        ? `${quote}#${quote}`
        : quotation;
    })
    .replace(GENERATED_NAME, '0');
  return stripped === line ? error : stripped;
}

/** A quoted error without the parts that vary between runs. The frames of a crash without a message remain as they are. */
export function quotationKey(summary: string): string {
  return `${withCodes(withoutData(summary))} ${/ ended by SIG\w+ in (.*)/.exec(summary)?.[1] ?? ''}`;
}

export function located(text: string, at: string | undefined): string {
  return at === undefined ? text : `${firstLine(text)} at ${at}`;
}

export function firstLine(text: string): string {
  return text.trim().split('\n', 1)[0]!;
}
