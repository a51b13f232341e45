import * as z from 'zod';
import { UsageError } from '../../errors/usage-error.ts';
import { didYouMean } from '../../text/did-you-mean.ts';
import { inQuotes } from '../../text/in-quotes.ts';
import { type Nanos, parseDuration } from '../../world/nanos.ts';
import { ACCEPT_FORM, findAcceptError } from '../accept.ts';
import { parseNemeses, parseNemesis } from '../nemesis-text.ts';

const MAX_NEMESES = 100;

/** Schema of an object with only these settings. An unknown key gets a "did you mean" suggestion. */
export function settings<S extends z.core.$ZodShape>(shape: S) {
  return z.strictObject(shape, {
    error: (issue) => {
      if (issue.code !== 'unrecognized_keys') return undefined;
      const validKeys = Object.keys(shape);
      return issue.keys
        .map((key) => `unknown setting ${inQuotes(key)}${didYouMean(key, validKeys)}`)
        .join('\n');
    },
  });
}

/** Schema of an integer from 1 to `max`. `what` names the counted things in the error message. */
export function count(what: string, max: number) {
  const message = `expected a whole number of ${what} from 1 to ${max}`;
  return z.int(message).min(1, message).max(max, message);
}

/** Schema of one of these names. An unknown name gets a "did you mean" suggestion. */
export function oneOf<const T extends readonly string[]>(names: T) {
  return z.enum(names, {
    error: ({ input }) =>
      `unknown value ${inQuotes(input)}${didYouMean(String(input), names)}; choose from ${names.join(', ')}`,
  });
}

/** The error message for a value that is not a duration. */
export const EXPECTED_DURATION = 'expected a time with its unit: 500ms, 30s, 2m, 1h';

/** Schema of a duration: `500ms`, `30s`, `0`. Other bare numbers are rejected, because their unit is ambiguous. */
export const duration = z
  .union([z.string(), z.literal(0)], EXPECTED_DURATION)
  .transform((given, context): Nanos => {
    try {
      return parseDuration(String(given), '');
    } catch (error) {
      return withSchemaIssue(error, context);
    }
  });

export const seed = z
  .union([z.string(), z.number()], 'expected a number or a string')
  .refine((given) => given !== '', 'expected a number or a non-empty string');

const parameter = z.union(
  [z.string(), z.number(), z.boolean(), z.array(z.string()).readonly()],
  'expected a string, a number, true, false or a list of strings',
);

/** Schema of parameters by name. `__proto__` is rejected first, since `z.record` would silently drop it. */
export const parameters = z.preprocess(
  (given, context) => {
    if (typeof given === 'object' && given !== null && Object.hasOwn(given, '__proto__'))
      context.addIssue({ code: 'custom', message: 'unknown parameter "__proto__"', path: ['__proto__'] });
    return given;
  },
  z.record(z.string(), parameter),
);

/** Schema of accepted blind spots: a map from name to reason. */
export const accept = z.preprocess((given, context) => {
  if (typeof given !== 'object' || given === null || Array.isArray(given)) return given;
  for (const [name, reason] of Object.entries(given)) {
    const message = findAcceptError(name, reason);
    if (message !== undefined) context.addIssue({ code: 'custom', message, path: [name] });
  }
  return given;
}, z.record(z.string(), z.string(), ACCEPT_FORM).readonly());

/** Schema of a nemesis: `{ name, parameters }`, or the command-line form `kill:targets=one`. */
export const nemesis = z.preprocess(
  (given, context) => {
    if (typeof given !== 'string') return given;
    try {
      return parseNemesis(given);
    } catch (error) {
      return withSchemaIssue(error, context);
    }
  },
  settings({ name: z.string(), parameters: parameters.default({}) }),
);

/** Schema of the nemeses of a test: a list, or `partition,kill:interval=5s`. `none` is ignored in any position. */
export const nemeses = z.preprocess((given, context) => {
  if (Array.isArray(given)) return given.filter((entry) => entry !== 'none' && entry?.name !== 'none');
  if (typeof given !== 'string') return given;
  try {
    return parseNemeses(given);
  } catch (error) {
    return withSchemaIssue(error, context);
  }
}, z.array(nemesis).max(MAX_NEMESES, `expected at most ${MAX_NEMESES} nemeses`).readonly());

/** Converts a parser's `UsageError` to a schema issue at `path`. Rethrows other errors. */
export function withSchemaIssue(
  error: unknown,
  context: z.core.$RefinementCtx,
  path: readonly string[] = [],
): never {
  if (!(error instanceof UsageError)) throw error;
  context.addIssue({ code: 'custom', message: error.message.replace(/^: /, ''), path: [...path] });
  return z.NEVER;
}

const MAX_RATE = 1_000_000;
/** One operation in about twelve days. At a lower rate, even the longest run would have almost no operations. */
const MIN_RATE = 1e-6;
const RATE_MESSAGE = `expected operations per second, from ${MIN_RATE} to ${MAX_RATE}`;

export const rate = z
  .number(RATE_MESSAGE)
  .positive({ error: 'expected more than 0 operations per second', abort: true })
  .min(MIN_RATE, RATE_MESSAGE)
  .max(MAX_RATE, RATE_MESSAGE);
