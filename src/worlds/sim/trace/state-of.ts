import { RandomStream } from '../../../core/world/random.ts';

/** The maximum depth of nested objects, and the maximum number of fields, in a summary. */
const MAX_DEPTH = 3;
const MAX_FIELDS = 40;

/**
 * The state of a program for traces: the result of its `state()` method, or else a summary of its primitive fields and collection sizes. The
 * sizes are also stored in `sizes` as numbers.
 */
export function stateOf(
  program: { state?(): Readonly<Record<string, unknown>> },
  sizes: Record<string, number>,
): Readonly<Record<string, unknown>> {
  if (program.state !== undefined) return program.state();
  const fields: Record<string, unknown> = {};
  collectFields(program, 0, fields, sizes);
  return fields;
}

function collectFields(
  object: object,
  depth: number,
  fields: Record<string, unknown>,
  sizes: Record<string, number>,
): void {
  const nested: object[] = [];
  const entries = object instanceof Map ? object.entries() : Object.entries(object);
  for (const [name, value] of entries) {
    if (Object.keys(fields).length >= MAX_FIELDS) return;
    if (typeof name === 'symbol' || typeof value === 'function' || isHidden(value)) continue;
    const key = String(name);
    // If two fields have the same name, the outer field wins.
    if (key in fields) continue;
    const size = sizeOf(value);
    if (size !== undefined) {
      sizes[key] = size;
      fields[key] = sizeText(size);
    } else if (isPrimitive(value)) fields[key] = value;
    else if (typeof value === 'object' && value !== null) {
      const text = vectorText(value);
      if (text === undefined) nested.push(value);
      else fields[key] = text;
    }
  }
  if (depth < MAX_DEPTH) for (const value of nested) collectFields(value, depth + 1, fields, sizes);
}

/** Whether a value is a node's context, an RNG or a byte array, none of which is shown as state. */
function isHidden(value: unknown): boolean {
  return (
    value instanceof RandomStream ||
    ArrayBuffer.isView(value) ||
    (typeof value === 'object' && value !== null && 'peers' in value && 'disk' in value)
  );
}

function isPrimitive(value: unknown): boolean {
  return value === null || ['string', 'number', 'boolean', 'undefined'].includes(typeof value);
}

/** The size of a collection: an array, a set, a map with non-primitive values, or anything with numeric keys. */
function sizeOf(value: unknown): number | undefined {
  if (Array.isArray(value)) return value.length;
  if (value instanceof Set) return value.size;
  if (value instanceof Map && ![...value.values()].every(isPrimitive)) return value.size;
  if (isPrimitive(value)) return undefined;
  const names = value instanceof Map ? [...value.keys()] : Object.keys(value as object);
  return names.length > 0 && names.every((name) => /^\d+$/.test(String(name))) ? names.length : undefined;
}

/** Formats a per-node counter, such as a vector clock, as one value: `n1:3 n2:5`. */
function vectorText(object: object): string | undefined {
  const entries: readonly (readonly [unknown, unknown])[] =
    object instanceof Map ? [...object] : Object.entries(object);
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
