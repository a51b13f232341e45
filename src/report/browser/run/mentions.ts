import type { Thing } from './cursor.ts';
import type { Run } from './run.ts';

/** A value that is found in more places tells none of them apart. */
const MOST = 40;

/** The operations, messages and lines of logs in which each value stands, in order; values that stand nowhere, or everywhere, are left out. */
export function mentionsOf(run: Run, values: readonly string[]): (readonly [string, readonly Thing[]])[] {
  return values
    .map((value) => [value, placesOf(run, patternOf([value])!)] as const)
    .filter(([, places]) => places.length > 0 && places.length <= MOST);
}

function placesOf(run: Run, pattern: RegExp): Thing[] {
  const { op, message, log } = run;
  const places: { readonly thing: Thing; readonly time: number }[] = [];
  const look = (kind: Thing['kind'], times: Float64Array, textOf: (id: number) => string) => {
    for (let id = 0; id < times.length && places.length <= 3 * MOST; id++)
      if (textOf(id).search(pattern) >= 0) places.push({ thing: { kind, id }, time: times[id]! });
  };
  look('op', op.start, (id) =>
    [run.value(id, 'asked'), run.value(id, 'answered'), run.value(id, 'error')].join('\n'),
  );
  look('message', message.sent, (id) => run.text(message.text[id]!));
  look('log', log.time, (id) => run.text(log.text[id]!));
  return places.sort((a, b) => a.time - b.time).map(({ thing }) => thing);
}

/** Finds the values as whole words; undefined where there are none. The one group has the value. */
export function patternOf(values: readonly string[]): RegExp | undefined {
  if (values.length === 0) return undefined;
  const texts = values.map((value) => value.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  return new RegExp(`(?<![\\w.-])(${texts.join('|')})(?![\\w-]|\\.\\d)`);
}
