// Recognizes IDs, tokens and timestamps, whose exact values differ between equivalent runs.

import { isRecord } from './differences.ts';

/** ISO 8601 and SQL, HTTP, and the compact forms of iCalendar and others. */
const TIME =
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?: ?(?:Z|UTC|[+-]\d\d(?::?\d\d)?))?|\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d (?:GMT|[+-]\d{4})|\b20\d{6}T?\d{6}Z?\b/;
const WORD = /[\w+/=%.~$-]+/;
const PART = new RegExp(`(${TIME.source}|${WORD.source})`);
const WHOLE_TIME = new RegExp(`^(?:${TIME.source})$`);

const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/i;
const CAMEL_CASE = /^[A-Z]*[a-z]+(?:[A-Z][a-z]+)*[A-Z]*\d*$/;
const OWN_ID = /(?:^|\.)(?:_?id|pk)$/i;

/** Whether a word looks like a UUID, a hash or a random token. */
export function looksGenerated(word: string): boolean {
  if (word.length < 6) return false;
  return (
    UUID.test(word) ||
    word.split(/[^a-z\d]+/i).some((piece) => {
      if (/^\d+$/.test(piece)) return piece.length >= 15;
      if (/^[\da-f]{8,}$/i.test(piece)) return /\d/.test(piece);
      const runs = piece.match(/[a-z]+|[A-Z]+|\d+/g) ?? [];
      return piece.length >= 6 && runs.length >= 4 && !CAMEL_CASE.test(piece);
    })
  );
}

/** The words of a text that look generated, and the segments of its paths that do. */
export function generatedWordsIn(text: string): string[] {
  const words = text.split(PART).filter((part, i) => i % 2 === 1 && !WHOLE_TIME.test(part));
  return words.flatMap((word) => [...new Set([word, ...word.split('/')])]).filter(looksGenerated);
}

/** The integers that a value has in fields named `id`. */
export function ownIdsIn(value: unknown, key = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((element) => ownIdsIn(element));
  if (isRecord(value)) return Object.entries(value).flatMap(([name, field]) => ownIdsIn(field, name));
  return OWN_ID.test(key) && /^\d+$/.test(String(value)) ? [String(value)] : [];
}

/** Replaces the times, numbers and generated words of a text by `#`. */
export function shapeOf(text: string): string {
  const isVariable = (part: string) => /\d/.test(part) || part.length >= 20 || looksGenerated(part);
  return text
    .split(PART)
    .map((part, i) => (i % 2 === 1 && isVariable(part) ? '#' : part))
    .join('');
}
