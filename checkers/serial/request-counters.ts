import { isRecord, pathTo } from '../comparison/differences.ts';
import type { Label, Participant, Reference } from './outcome.ts';
import { generalPath } from './paths.ts';

/** A test without reads cannot show that these headers count requests. */
const REQUEST_ID = /^headers\..*(request|correlation|trace)-?id$/;

/** Data can increase by coincidence, as two amounts and their total do. */
const MAY_COUNT = /^headers\.(?!etag)|(req(uest)?|correlation|trace)_?(id|no|number)$/i;

/**
 * Returns the paths of the fields that number a service's requests. In every serial run, such a field increases with each response of any
 * route, including reads. It therefore describes no state.
 */
export function requestCounters(
  references: readonly Reference[],
  participants: readonly Participant[],
): string[] {
  const routeOf = (label: string) => participants.find((one) => one.label === label)!.route;
  const runs = references
    .filter(({ restarts }) => restarts === undefined)
    .map(({ order, observations }) =>
      observations
        .flatMap(({ responses, reads }, i) => [
          ...[...(i === 0 ? order : 'A')].map(
            (label) => [routeOf(label), responses[label as Label]] as const,
          ),
          ...Object.entries(reads),
        ])
        .map(([name, response]) => ({ route: generalPath(name), numbers: new Map(numbersIn(response)) })),
    );
  const routes = [...new Set(runs.flat().map(({ route }) => route))];
  const isDecidable = routes.length > 1 && runs.some(({ length }) => length > 2);
  const increases = (path: string) =>
    runs.every((run) =>
      run.every(({ numbers }, i) => numbers.get(path)! > (run[i - 1]?.numbers.get(path) ?? -1)),
    );
  return [...(runs[0]?.[0]?.numbers.keys() ?? [])]
    .filter((path) => REQUEST_ID.test(path) || (isDecidable && MAY_COUNT.test(path) && increases(path)))
    .flatMap((path) => routes.map((route) => `${route}.${path}`));
}

/** The short number with which each field ends, outside lists. Times are longer. */
function numbersIn(value: unknown, path = ''): (readonly [path: string, number: number])[] {
  if (isRecord(value))
    return Object.entries(value).flatMap(([key, field]) => numbersIn(field, pathTo(path, key)));
  const digits = Array.isArray(value) ? undefined : /(?<![\d.:])\d{1,9}$/.exec(String(value).slice(-10))?.[0];
  return digits === undefined ? [] : [[path, Number(digits)]];
}
