import { z } from 'zod';
import type { Completion, Invocation } from '../../world/client.ts';
import type { Note } from '../run/recording.ts';
import { invariantNote } from './invariant-note.ts';

/** The invocation or completion of an operation. Each `process` has at most one operation in flight. */
export type OperationLine = { readonly process: string | number } & (
  | { readonly asked: Invocation }
  | { readonly ended: Completion }
);

const name = z.string().min(1);
const process = z.union([z.string(), z.number()]).default(0);
const key = z.union([z.string(), z.number()]).optional();
const value = z.unknown();
const annotations = { details: z.unknown().optional(), at: z.string().optional() };
/** Null declares an assertion that exists in the program's code but has not been reached yet. */
const holds = z.boolean().nullable();

/** The schema of each kind of line, keyed by the field that identifies the kind. */
const KINDS = {
  always: z
    .strictObject({ always: name, holds, ...annotations })
    .transform(({ always, ...line }) => invariantNote('always', always, line)),
  sometimes: z
    .strictObject({ sometimes: name, holds: holds.default(true), ...annotations })
    .transform(({ sometimes, ...line }) => invariantNote('sometimes', sometimes, line)),
  reachable: z
    .strictObject({ reachable: name, holds: z.literal([true, null]).default(true), ...annotations })
    .transform(({ reachable, ...line }) => invariantNote('reachable', reachable, line)),
  unreachable: z
    .strictObject({ unreachable: name, ...annotations })
    .transform(({ unreachable, ...line }) =>
      invariantNote('unreachable', unreachable, { ...line, holds: false }),
    ),
  event: z
    .strictObject({ event: name, details: z.unknown().optional() })
    .transform((line): Note => ({ f: 'event', value: line })),
  type: z.discriminatedUnion('type', [
    z
      .strictObject({ type: z.literal('invoke'), f: name, value: value.default(null), key, process })
      .transform(({ process, f, value, key }): OperationLine => ({ process, asked: { f, value, key } })),
    z
      .strictObject({
        type: z.literal(['ok', 'fail', 'info']),
        f: name.optional(),
        value: value.optional(),
        key,
        process,
        error: z.string().optional(),
      })
      .transform(
        ({ process, type, value, error }): OperationLine => ({ process, ended: { type, value, error } }),
      ),
  ]),
};

/** The fields that identify the kind of a line. */
export const KIND_FIELDS = Object.keys(KINDS) as readonly (keyof typeof KINDS)[];

/** Parses a line in the format of `docs/record-from-any-language.md`. Throws an error that describes the first mistake. */
export function readOwnLine(kind: keyof typeof KINDS, line: object): Note | OperationLine {
  return parseWith<Note | OperationLine>(KINDS[kind], line);
}

/** Validates a line. Throws an error that describes the first mistake. */
export function parseWith<Line>(schema: z.ZodType<Line>, line: object): Line {
  const parsed = schema.safeParse(line);
  if (parsed.success) return parsed.data;
  const [{ path, message }] = parsed.error.issues as [z.core.$ZodIssue];
  throw new Error(path.length === 0 ? message : `${path.map(String).join('.')}: ${message}`);
}
