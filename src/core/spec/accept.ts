import { BLIND_SPOT_KINDS, type BlindSpotKind } from '../../../checkers/glossary/blind-spots.ts';
import { didYouMean } from '../text/did-you-mean.ts';

/** The blind spots that a test accepts: the reason for each, by its name. */
export type Accept = Readonly<Record<string, string>>;

export const ACCEPT_FORM =
  'expected the names of blind spots, each with a reason, as in { "pending-work": "the client polls forever" }';

/** The error message for an entry of `accept`; undefined if it is valid. */
export function mistakeInAccept(name: string, reason: unknown): string | undefined {
  const kind = kindOf(name);
  const kinds = Object.keys(BLIND_SPOT_KINDS);
  if (!kinds.includes(kind))
    return `unknown blind spot "${kind}"${didYouMean(kind, kinds) || `; choose from ${kinds.join(', ')}`}`;
  if (name !== kind && (BLIND_SPOT_KINDS[kind as BlindSpotKind].subject === null || name === `${kind}:`))
    return `unknown blind spot "${name}" (did you mean "${kind}"?)`;
  if (typeof reason !== 'string' || reason.trim() === '')
    return `"${name}" needs a reason: a text that says why the blind spot is acceptable`;
  return undefined;
}

/** The reason with which a blind spot is accepted, by its full name or by its kind; undefined if it is not. */
export function reasonFor(name: string, accept: Accept): string | undefined {
  return [name, kindOf(name)].filter((one) => Object.hasOwn(accept, one)).map((one) => accept[one])[0];
}

/** The accepted name that probably is a misspelling of this name's subject. Only a run shows which subjects exist. */
export function misspellingOf(name: string, accept: Accept): string | undefined {
  const subjectOf = (one: string) => one.slice(kindOf(one).length + 1);
  return Object.keys(accept).find(
    (one) => kindOf(one) === kindOf(name) && didYouMean(subjectOf(one), [subjectOf(name)]) !== '',
  );
}

/** Merges several sources as a setting of a spec, which is absent if they accept nothing. Later reasons win. */
export function accepting(...sources: readonly (Accept | undefined)[]): { readonly accept?: Accept } {
  const accept: Accept = Object.assign({}, ...sources);
  return Object.keys(accept).length === 0 ? {} : { accept };
}

function kindOf(name: string): string {
  return name.split(':')[0]!;
}
