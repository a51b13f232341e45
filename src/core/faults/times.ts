import { type FaultKind, KINDS } from './kinds.ts';

/**
 * Applies `change` to every time and duration in a fault. The fields keep their order, which is visible in histories.
 */
export function withTimes<T extends object>(
  kind: string,
  fault: T,
  change: (time: unknown, path: readonly string[]) => unknown,
): T {
  return [...timesIn(kind), ['within']].reduce(
    (changed, path) => replaced(changed, path, (time) => change(time, path)) as T,
    fault,
  );
}

/** Returns the paths of the time fields in a fault of this kind. */
function timesIn(kind: string): readonly (readonly string[])[] {
  if (!Object.hasOwn(KINDS, kind)) return [];
  return Object.entries(KINDS[kind as FaultKind].fields).flatMap(([name, type]) => {
    if (type === 'time') return [[name]];
    return type === 'link policy' ? ['base', 'tail'].map((part) => [name, 'latency', part]) : [];
  });
}

function replaced(value: unknown, path: readonly string[], change: (old: unknown) => unknown): unknown {
  const [first, ...rest] = path;
  if (first === undefined) return change(value);
  if (typeof value !== 'object' || value === null || !Object.hasOwn(value, first)) return value;
  return { ...value, [first]: replaced((value as Record<string, unknown>)[first], rest, change) };
}
