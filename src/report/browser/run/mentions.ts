import type { Selectable } from './cursor.ts';
import type { Run } from './run.ts';

/** A value with more occurrences than this is too common to be useful. */
const MAX_MENTIONS = 40;

/** For each value, the operations, messages and log lines that contain it, in time order. Omits absent and common values. */
export function mentionsOf(
  run: Run,
  values: readonly string[],
): (readonly [string, readonly Selectable[]])[] {
  return values
    .map((value) => [value, occurrencesOf(run, patternOf([value])!)] as const)
    .filter(([, occurrences]) => occurrences.length > 0 && occurrences.length <= MAX_MENTIONS);
}

function occurrencesOf(run: Run, pattern: RegExp): Selectable[] {
  const { op, message, log } = run;
  const occurrences: { readonly thing: Selectable; readonly time: number }[] = [];
  const search = (kind: Selectable['kind'], times: Float64Array, textOf: (id: number) => string) => {
    for (let id = 0; id < times.length && occurrences.length <= 3 * MAX_MENTIONS; id++)
      if (textOf(id).search(pattern) >= 0) occurrences.push({ thing: { kind, id }, time: times[id]! });
  };
  search('op', op.start, (id) =>
    [run.value(id, 'asked'), run.value(id, 'answered'), run.value(id, 'error')].join('\n'),
  );
  search('message', message.sent, (id) => run.text(message.text[id]!));
  search('log', log.time, (id) => run.text(log.text[id]!));
  return occurrences.sort((a, b) => a.time - b.time).map(({ thing }) => thing);
}

/** A pattern that matches any of the values as a whole word, in its only group. Undefined if there are no values. */
export function patternOf(values: readonly string[]): RegExp | undefined {
  if (values.length === 0) return undefined;
  return new RegExp(`(?<![\\w.-])(${values.map(escapePattern).join('|')})(?![\\w-]|\\.\\d)`);
}

/** Escapes a text for a regular expression. Browsers before 2025 lack `RegExp.escape`. */
export function escapePattern(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
}
