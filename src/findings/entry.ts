import * as z from 'zod';
import { COMMON_CLASSES, classOf } from './fault-classes.ts';
import { DAMAGE } from './fault-names.ts';

export const ID = /^[\da-f]{8}$/;
const id = z.string().regex(ID, 'expected the ID of a finding, eight hexadecimal digits');

/** A field without a value, such as `link:`, counts as absent. */
const optional = <Schema extends z.ZodType>(schema: Schema) =>
  z.preprocess((value) => value ?? undefined, schema.optional()).optional();

/** A single value counts as a list. */
const listOf = (item: z.ZodString) =>
  optional(z.preprocess((value) => (typeof value === 'string' ? [value] : value), z.array(item).readonly()));

export const entrySchema = z.strictObject({
  id,
  /** The system that has the finding. An entry without a subject applies to every campaign. */
  subject: optional(z.string()),
  /** A description for the reader. */
  finding: optional(z.string()),
  reason: optional(z.string()),
  link: optional(z.string()),
  /** The class of faults, the names of the drawn settings and the patterns of the lost files that the finding needs. */
  needs: optional(z.enum([...new Set([...COMMON_CLASSES, ...DAMAGE.map(classOf)])])),
  settings: listOf(z.string()),
  files: listOf(z.string()),
  /** For a finding that could not be reduced: the classes of faults that each of its runs had, and the files that they lost. */
  after: listOf(z.string()),
  lost: listOf(z.string()),
  /** The anomaly kinds, top frames, errors and test files that were triaged. Any other value under this ID is new. */
  kinds: listOf(z.string()),
  frames: listOf(z.string()),
  errors: listOf(z.string()),
  /** The errors of a crash, with the numbers that did not vary between its runs. */
  messages: listOf(z.string()),
  /** For `--interleave`: the paths that differed from a serial run, and the routes during which a service crashed. */
  differences: listOf(z.string()),
  requests: listOf(z.string()),
  /** In the file, these paths are relative to the file. In memory, they are relative to the working directory. */
  tests: listOf(z.string()),
  /** Releases up to 0.9.0 listed the IDs of the finding's consequences. */
  also: listOf(id),
});

/** An entry of a known-findings file. */
export type Entry = z.output<typeof entrySchema>;
