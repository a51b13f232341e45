import { RandomStream } from '../../../core/world/random.ts';

/** Bounds of an overview: levels of objects within the program, and fields. */
const DEEPEST = 3;
const MAX_FIELDS = 40;

/**
 * State of a program for traces: the answer of its `state()`, or else its plain fields and the sizes of its collections, which `sizes` gets as
 * numbers too.
 */
export function stateOf(
  program: { state?(): Readonly<Record<string, unknown>> },
  sizes: Record<string, number>,
): Readonly<Record<string, unknown>> {
  if (program.state !== undefined) return program.state();
  const fields: Record<string, unknown> = {};
  look(program, 0, fields, sizes);
  return fields;
}

function look(
  holder: object,
  depth: number,
  fields: Record<string, unknown>,
  sizes: Record<string, number>,
): void {
  const deeper: object[] = [];
  const entries = holder instanceof Map ? holder.entries() : Object.entries(holder);
  for (const [name, value] of entries) {
    if (Object.keys(fields).length >= MAX_FIELDS) return;
    if (typeof name === 'symbol' || typeof value === 'function' || isSurroundings(value)) continue;
    const key = String(name);
    // The outer of two fields with one name is the program's own.
    if (key in fields) continue;
    const size = sizeOf(value);
    if (size !== undefined) {
      sizes[key] = size;
      fields[key] = sizeText(size);
    } else if (isPlain(value)) fields[key] = value;
    else if (typeof value === 'object' && value !== null) {
      const text = vectorText(value);
      if (text === undefined) deeper.push(value);
      else fields[key] = text;
    }
  }
  if (depth < DEEPEST) for (const value of deeper) look(value, depth + 1, fields, sizes);
}

/** Whether this is a node's context, its random numbers or bytes, which are no state of the program. */
function isSurroundings(value: unknown): boolean {
  return (
    value instanceof RandomStream ||
    ArrayBuffer.isView(value) ||
    (typeof value === 'object' && value !== null && 'peers' in value && 'disk' in value)
  );
}

function isPlain(value: unknown): boolean {
  return value === null || ['string', 'number', 'boolean', 'undefined'].includes(typeof value);
}

/** The size of a collection: a list, a set, a map of more than plain values, or whatever has numbers for names. */
function sizeOf(value: unknown): number | undefined {
  if (Array.isArray(value)) return value.length;
  if (value instanceof Set) return value.size;
  if (value instanceof Map && ![...value.values()].every(isPlain)) return value.size;
  if (isPlain(value)) return undefined;
  const names = value instanceof Map ? [...value.keys()] : Object.keys(value as object);
  return names.length > 0 && names.every((name) => /^\d+$/.test(String(name))) ? names.length : undefined;
}

/** The counts that clocks and replicas keep for each node, as one value: `n1:3 n2:5`. */
function vectorText(holder: object): string | undefined {
  const entries: readonly (readonly [unknown, unknown])[] =
    holder instanceof Map ? [...holder] : Object.entries(holder);
  const isVector = entries.every(([name, n]) => /^n\d+$/.test(String(name)) && typeof n === 'number');
  return isVector && entries.length > 0
    ? entries
        .map(([node, n]) => `${node}:${n}`)
        .sort()
        .join(' ')
    : undefined;
}

function sizeText(entries: number): string {
  return `${entries} ${entries === 1 ? 'entry' : 'entries'}`;
}
