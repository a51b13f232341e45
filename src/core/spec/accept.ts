import type { BlindSpot } from '../../../checkers/checker.ts';
import {
  BLIND_SPOT_GROUPS,
  BLIND_SPOT_KINDS,
  type BlindSpotKind,
  groupOf,
} from '../../../checkers/glossary/blind-spots.ts';
import { didYouMean } from '../text/did-you-mean.ts';

/** The blind spots that a test accepts, as a map from name to reason. */
export type Accept = Readonly<Record<string, string>>;

export const ACCEPT_FORM =
  'expected the names of blind spots, each with a reason, as in { "pending-work": "the client polls forever" }';

/** Returns the error message for an entry of `accept`, or undefined if the entry is valid. */
export function findAcceptError(name: string, reason: unknown): string | undefined {
  const kind = kindOf(name);
  const kinds: readonly string[] = [...BLIND_SPOT_GROUPS, ...Object.keys(BLIND_SPOT_KINDS)];
  if (!kinds.includes(kind))
    return `unknown blind spot "${kind}"${didYouMean(kind, kinds) || `; use the name in brackets that a report shows, or one of ${BLIND_SPOT_GROUPS.join(', ')}`}`;
  if (name !== kind && (!BLIND_SPOT_KINDS[kind as BlindSpotKind]?.subject || name === `${kind}:`))
    return `unknown blind spot "${name}" (did you mean "${kind}"?)`;
  if (name === 'difference') return '"difference" needs the path of a field, as in "difference:db.audit_log"';
  if (typeof reason !== 'string' || reason.trim() === '')
    return `"${name}" needs a reason: a string that explains why the blind spot is acceptable`;
  return undefined;
}

/** Returns the reason for accepting a blind spot, looked up by full name and then by kind, or undefined if it is not accepted. */
export function reasonFor(name: string, accept: Accept): string | undefined {
  return [name, kindOf(name)]
    .filter((candidate) => Object.hasOwn(accept, candidate))
    .map((candidate) => accept[candidate])[0];
}

/** Returns the reason for accepting the whole group of a blind spot, if the test does. */
export function reasonForGroup(spot: BlindSpot, accept: Accept): string | undefined {
  const group = groupOf(spot);
  return group === null ? undefined : reasonFor(group, accept);
}

/** The fields that may differ between a trial and its serial runs, which a test accepts as `difference:PATH`. */
export function acceptedPaths(accept: Accept = {}): string[] {
  return Object.keys(accept).flatMap((name) => /^difference:(.+)/s.exec(name)?.[1] ?? []);
}

/**
 * Returns an accepted name that is probably a misspelling of `name`. The subject of a name (the part after the
 * colon) cannot be validated before the run.
 */
export function misspellingOf(name: string, accept: Accept): string | undefined {
  const subjectOf = (candidate: string) => candidate.slice(kindOf(candidate).length + 1);
  return Object.keys(accept).find(
    (candidate) =>
      kindOf(candidate) === kindOf(name) && didYouMean(subjectOf(candidate), [subjectOf(name)]) !== '',
  );
}

/** Merges several `accept` maps into a spec setting, which is omitted if empty. Later reasons win. */
export function mergeAccept(...sources: readonly (Accept | undefined)[]): { readonly accept?: Accept } {
  const accept: Accept = Object.assign({}, ...sources);
  return Object.keys(accept).length === 0 ? {} : { accept };
}

function kindOf(name: string): string {
  return name.split(':')[0]!;
}
