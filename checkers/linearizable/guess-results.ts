/** Maximum number of results that are tried for an indeterminate operation, both of observed and of guessed results. */
export const MAX_RESULTS = 50;

/**
 * Guesses results that no other operation has returned, such as the next ticket number or the head of a queue. A guess is a part of
 * one of the `sources`, a size, or the successor of a number. If `sample` is an object or an array, guesses also replace its fields.
 */
export function guessResults(sample: unknown, sources: readonly unknown[]): unknown[] {
  const values = [
    ...new Set(partsOf(sources).flatMap((part) => (typeof part === 'number' ? [part, part + 1] : [part]))),
  ];
  const fields = typeof sample === 'object' && sample !== null ? Object.entries(sample) : [];
  const withField = (name: string, value: unknown) =>
    Object.assign(Array.isArray(sample) ? [...sample] : { ...(sample as object) }, { [name]: value });
  return values
    .flatMap((value) => [
      ...(sample === undefined || sample === null || typeof value === typeof sample ? [value] : []),
      ...fields.flatMap(([name, field]) => (typeof value === typeof field ? [withField(name, value)] : [])),
    ])
    .slice(0, MAX_RESULTS);
}

/** Lists values and their members, breadth first. Of a long collection it takes only the size and the members at both ends. */
function partsOf(values: readonly unknown[]): unknown[] {
  const parts = [...values];
  for (let i = 0; i < Math.min(parts.length, MAX_RESULTS); i++) {
    const part = parts[i];
    if (typeof part !== 'object' || part === null) continue;
    const isCollection = Symbol.iterator in part;
    const members = isCollection
      ? [...(part as Iterable<unknown>)]
      : Object.values(part).slice(0, MAX_RESULTS);
    parts.push(
      ...(isCollection ? [members.length, ...members.slice(0, 2), ...members.slice(2).slice(-2)] : members),
    );
  }
  return parts;
}
