import { z } from 'zod';
import type { AssertionMessage } from './messages.ts';
import { parseWith } from './own-lines.ts';

/** The fields that identify a line as an assertion across nodes. */
export const ASSERTION_FIELDS = ['agree', 'increases'] as const;

const name = z.string().min(1);
const key = z.unknown().optional();

const AGREE = z.strictObject({ agree: name, key, value: z.unknown().optional() });
const INCREASES = z.strictObject({
  increases: name,
  key,
  value: z.union([z.number(), z.string()], 'expected a number').optional(),
  acrossRestarts: z.boolean().optional(),
});

/** Reads an `agree` or `increases` line, given as text and as parsed JSON. Throws an error that describes the first mistake. */
export function readAssertionLine(text: string, json: object): AssertionMessage {
  const exact: object = /\d{16}/.test(text) ? JSON.parse(quoteLongIntegers(text)) : json;
  const line = 'agree' in exact ? parseWith(AGREE, exact) : parseWith(INCREASES, exact);
  // An encoder that omits empty values must not turn an observation into a node's claim.
  if (line.key !== undefined && line.value === undefined) throw new Error('it has a key, but no value');
  return {
    assertion:
      'agree' in line
        ? { form: 'agree', name: line.agree }
        : { form: 'increases', name: line.increases, acrossRestarts: line.acrossRestarts },
    key: textOf(line.key),
    value: textOf(line.value),
  };
}

/** Quotes the 64-bit integers in valid JSON, because a double would round them. */
function quoteLongIntegers(json: string): string {
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) =>
    /^-?\d{16,}$/.test(token) ? `"${token}"` : token,
  );
}

/** Formats a value so that the order of an object's fields does not matter. */
function textOf(value: unknown): string | undefined {
  if (typeof value !== 'object') return value?.toString();
  return JSON.stringify(value, (_, part: unknown) =>
    typeof part !== 'object' || part === null || Array.isArray(part)
      ? part
      : Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1))),
  );
}
