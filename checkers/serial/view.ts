// Converts an observation to a record whose paths users can read and accept.

import { EXPIRY_FIELD } from '../../src/core/protocols/contents.ts';
import { isRecord, without } from '../comparison/differences.ts';
import { looksGenerated } from '../comparison/generated-values.ts';
import type { Observation, Participant } from './outcome.ts';
import { nameOf } from './paths.ts';

/** The fields of an observation, by the first part of their paths. */
export type View = Readonly<Record<string, unknown>>;

/** The name of the field that holds the lines of a text. */
const LINES = '#lines';

/** The responses, the reads, the requests to other hosts, and the rows that each table has gained. */
export function viewOf(observation: Observation, participants: readonly Participant[]): View {
  const { responses, reads, requests, tables } = observation;
  const fields = [
    ...participants.map(({ label }) => [nameOf(label, participants), responses[label]] as const),
    ...Object.entries(reads),
    ...Object.entries(requests).map(([host, list]) => [`requests.${host}`, list] as const),
    ...Object.entries(tables).map(([name, { added }]) => [name, added.filter(isLasting)] as const),
  ];
  return Object.fromEntries(fields.map(([name, value]) => [name, structured(value)]));
}

/** The rows of a table that only `other` has changed. In `own` they still have their original form. */
export function untouchedRows(table: string, own: Observation, other: Observation): unknown[] {
  const rows = without(other.tables[table]?.removed ?? [], own.tables[table]?.removed ?? []);
  return rows.filter(isLasting).map(structured);
}

/** The rows of a table that expire by themselves, without their expiry. */
export function expiringRows(table: string, { tables }: Observation): unknown[] {
  const { added = [], removed = [] } = tables[table] ?? {};
  const plain = (rows: readonly unknown[]) =>
    rows
      .filter((row) => !isLasting(row))
      .map((row) => structured({ ...(row as object), [EXPIRY_FIELD]: null }));
  return without(plain(added), plain(removed));
}

/** Whether any data has changed that does not expire by itself. */
export function hasLastingChanges({ tables }: Observation): boolean {
  return Object.values(tables).some(({ added, removed }) => [...added, ...removed].some(isLasting));
}

function isLasting(row: unknown): boolean {
  return !isRecord(row) || row[EXPIRY_FIELD] === undefined;
}

/** Whether a path names a part of a document, which many unrelated parts share. */
export function isInDocument(path: string): boolean {
  return /\.[#@][^.]*$|#lines/.test(path);
}

/**
 * Splits a text into its lines, so that one volatile line does not make the whole text volatile. Turns the keys of a map that may be
 * generated into values, which can then be renamed. This only changes the form: the values are still compared.
 */
function structured(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(structured);
  if (typeof value === 'string') {
    const lines = value.trim().split(/\r?\n|(?<=>)(?=<)/);
    return lines.length === 1 ? value : { [LINES]: lines.map((line) => ({ line })) };
  }
  if (!isRecord(value)) return value;
  const mayBeGenerated = (key: string) => /^\d+$/.test(key) || looksGenerated(key);
  const entries = Object.entries(value).map(([key, field]) => [key, structured(field)] as const);
  const keyed = entries.filter(([key]) => mayBeGenerated(key)).map(([key, field]) => ({ key, value: field }));
  return Object.fromEntries([
    ...entries.filter(([key]) => !mayBeGenerated(key)),
    ...(keyed.length > 0 ? [['#', keyed] as const] : []),
  ]);
}
