import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../histories/op.ts';

/** The fields in which a failed invariant or assertion describes what it found. */
interface Description {
  readonly details?: string;
  readonly actual?: string;
  readonly expected?: string;
}

const MAX_SUBJECTS = 8;

/** A value shared by more operations than this, such as a constant amount, identifies none of them. */
const MAX_SHARING = 3;

const QUOTED = /(?<!\\)'((?:[^'\\\n]|\\.)+)'|(?<!\\)"((?:[^"\\\n]|\\.)+)"(?!:)/g;
const LIST_OF_NUMBERS = /\[[\d\s,.-]+\]|Set\(\d+\) \{[\d\s,.-]+\}/g;
const IDENTIFIER = /\b[A-Za-z][\w-]*\d\b/g;

/**
 * Extracts the *subjects* of a failed invariant or assertion from its description: strings, identifiers such as
 * `order-17`, and numbers in lists. Numbers outside lists are ignored, because they are usually counts. If the
 * assertion compared two collections, returns only the values in which they differ, expected values first.
 */
export function subjectsOf(history: History, event: number): string[] {
  const { details, actual, expected } = (history.value(event) ?? {}) as Description;
  const compared = [details, expected, actual].flatMap((text) =>
    typeof text === 'string' ? valuesIn(text) : [],
  );
  const values = compared.length > 0 ? compared : valuesIn(history.error(event) ?? '');
  const counts = new Map<string, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  const unique = values.filter((value) => counts.get(value) === 1);
  return (unique.length > 0 ? unique : [...counts.keys()]).slice(0, MAX_SUBJECTS);
}

function valuesIn(text: string): string[] {
  const strings = [...text.matchAll(QUOTED)].map(([, single, double]) => (single ?? double)!);
  const rest = text.replace(QUOTED, '');
  const numbers = (rest.match(LIST_OF_NUMBERS) ?? []).flatMap(
    (list) => list.replace(/^Set\(\d+\)/, '').match(/-?\d+(\.\d+)?/g) ?? [],
  );
  return [...strings, ...numbers, ...(rest.match(IDENTIFIER) ?? [])];
}

/** Returns the invocations before a failed invariant or assertion whose key or argument is one of its subjects, in order. */
export function operationsAbout(history: History, event: number): number[] {
  const opsBySubject = new Map(subjectsOf(history, event).map((subject) => [subject, [] as number[]]));
  if (opsBySubject.size === 0) return [];
  for (let i = 0; i < event; i++) {
    if (history.type[i] !== INVOKE || history.process[i] === NEMESIS) continue;
    const { key, value } = history.op(i);
    for (const part of new Set(scalarsIn([key, value]))) opsBySubject.get(part)?.push(i);
  }
  const events = [...opsBySubject.values()].filter(({ length }) => length <= MAX_SHARING).flat();
  return [...new Set(events)].sort((a, b) => a - b).slice(0, MAX_SUBJECTS);
}

/** The strings and numbers in a value, as text. */
export function scalarsIn(value: unknown): string[] {
  if (typeof value === 'string' || typeof value === 'number') return [String(value)];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(scalarsIn) : [];
}
