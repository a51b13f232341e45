// A stored spec is stamped with the semantics version of the release that recorded it. The stamp selects no behaviour.

/** The stamp of new runs. Raise it with the first change to what a seed does after a release, and add that release to `RELEASES`. */
export const SEMANTICS = 13;

/** The stamp of the runs and regression files that have none. */
export const FIRST_SEMANTICS = 1;

/** The releases with earlier stamps. Stamps 2 to 4 were never released. */
const RELEASES: Readonly<Record<number, string>> = {
  5: '0.3.0',
  6: '0.4.0',
  7: '0.5.0',
  8: '0.6.0',
  9: '0.7.0',
  10: '0.8.0',
  11: '0.9.0',
  12: '0.10.0',
};

/**
 * Names the release that recorded a stamp, such as `Momus 0.8.0`. Returns undefined if this release repeats its runs exactly.
 * `version` is the one in a run's manifest, which distinguishes the releases that share the first stamp.
 */
export function earlierRelease(semantics = SEMANTICS, version?: string): string | undefined {
  if (semantics >= SEMANTICS) return undefined;
  return `Momus ${RELEASES[semantics] ?? version ?? 'before 0.3.0'}`;
}

/** Returns an error message if a stamp is malformed or from a later release. */
export function unsupportedSemantics(stamp: unknown): string | undefined {
  if (typeof stamp !== 'number' || !Number.isInteger(stamp) || stamp < FIRST_SEMANTICS)
    return `expected a version from ${FIRST_SEMANTICS} to ${SEMANTICS}`;
  if (stamp <= SEMANTICS) return undefined;
  return `version ${stamp} needs a newer Momus; this release supports semantics up to version ${SEMANTICS}`;
}
