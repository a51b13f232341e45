// The names of the compared fields, as reports show them and tests accept them.

import type { Label, Participant } from './outcome.ts';

/** Follows `requests.HOST` in a path that accepts identical requests to that host, but no missing or different one. */
export const REPEATS = '[].repeats';

/** The name of an operation's response in paths. A second operation with the same route ends in ` (2)`. */
export function nameOf(label: Label, participants: readonly Participant[]): string {
  const [a, b] = participants;
  return label === 'A' ? a!.route : b!.route === a!.route ? `${b!.route} (2)` : b!.route;
}

/** Removes the numbers that distinguish equal routes, so that a rule about a field applies to all of them. */
export function generalPath(path: string): string {
  return path.replace(/ \(\d+\)/, '');
}

/** Whether a table or a path belongs to the plain files of a host, as `api.files/count` does. */
export function isFileTable(name: string): boolean {
  return /^[^\s/]+\.files\//.test(name);
}
