import * as z from 'zod';
import { UsageError } from '../../errors/usage-error.ts';
import { didYouMean } from '../../text/did-you-mean.ts';
import { inQuotes } from '../../text/in-quotes.ts';
import { type Nanos, parseDuration } from '../../world/nanos.ts';
import { ACCEPT_FORM, mistakeInAccept } from '../accept.ts';
import { parseNemeses, parseNemesis } from '../nemesis-text.ts';

const MAX_NEMESES = 100;

/** An object that may have these settings and no other; a wrong name gets the right one that is nearest. */
export function settings<S extends z.core.$ZodShape>(shape: S) {
  return z.strictObject(shape, {
    error: (issue) => {
      if (issue.code !== 'unrecognized_keys') return undefined;
      const known = Object.keys(shape);
      return issue.keys.map((key) => `no setting ${inQuotes(key)}${didYouMean(key, known)}`).join('\n');
    },
  });
}

/** A whole number from 1 to `most`, with a plain message about anything else. */
export function count(what: string, most: number) {
  const message = `expected a whole number of ${what} from 1 to ${most}`;
  return z.int(message).min(1, message).max(most, message);
}

/** One of these names; a wrong one gets the right one that is nearest. */
export function oneOf<const T extends readonly string[]>(names: T) {
  return z.enum(names, {
    error: ({ input }) =>
      `no ${inQuotes(input)}${didYouMean(String(input), names)}; choose from ${names.join(', ')}`,
  });
}

/** Message about a value that is no time. */
export const A_TIME = 'expected a time with its unit: 500ms, 30s, 2m, 1h';

/** `500ms`, `30s`, `0`. A bare number is refused, because its unit would be a guess. */
export const duration = z.union([z.string(), z.literal(0)], A_TIME).transform((given, context): Nanos => {
  try {
    return parseDuration(String(given), '');
  } catch (error) {
    return noted(error, context);
  }
});

export const seed = z
  .union([z.string(), z.number()], 'expected a number or a text')
  .refine((given) => given !== '', 'expected a number or a text, and not an empty one');

const parameter = z.union(
  [z.string(), z.number(), z.boolean(), z.array(z.string()).readonly()],
  'expected a text, a number, true, false or a list of texts',
);

/** Parameters by name. A record leaves out one called `__proto__` without a word, so that is refused before. */
export const parameters = z.preprocess(
  (given, context) => {
    if (typeof given === 'object' && given !== null && Object.hasOwn(given, '__proto__'))
      context.addIssue({ code: 'custom', message: 'no parameter "__proto__"', path: ['__proto__'] });
    return given;
  },
  z.record(z.string(), parameter),
);

/** Reasons by the names of blind spots. */
export const accept = z.preprocess((given, context) => {
  if (typeof given !== 'object' || given === null || Array.isArray(given)) return given;
  for (const [name, reason] of Object.entries(given)) {
    const message = mistakeInAccept(name, reason);
    if (message !== undefined) context.addIssue({ code: 'custom', message, path: [name] });
  }
  return given;
}, z.record(z.string(), z.string(), ACCEPT_FORM).readonly());

/** `{ name, parameters }`, or as on the command line: `kill:targets=one`. */
export const nemesis = z.preprocess(
  (given, context) => {
    if (typeof given !== 'string') return given;
    try {
      return parseNemesis(given);
    } catch (error) {
      return noted(error, context);
    }
  },
  settings({ name: z.string(), parameters: parameters.default({}) }),
);

/** Nemeses that are at work together: a list, or `partition,kill:interval=5s`. `none` is no nemesis, wherever it stands. */
export const nemeses = z.preprocess((given, context) => {
  if (Array.isArray(given)) return given.filter((one) => one !== 'none' && one?.name !== 'none');
  if (typeof given !== 'string') return given;
  try {
    return parseNemeses(given);
  } catch (error) {
    return noted(error, context);
  }
}, z.array(nemesis).max(MAX_NEMESES, `expected at most ${MAX_NEMESES} nemeses`).readonly());

/** Turns the mistake that a parser found into one that the schema reports, with its place. */
export function noted(error: unknown, context: z.core.$RefinementCtx, path: readonly string[] = []): never {
  if (!(error instanceof UsageError)) throw error;
  context.addIssue({ code: 'custom', message: error.message.replace(/^: /, ''), path: [...path] });
  return z.NEVER;
}

const MAX_A_SECOND = 1_000_000;
/** Least rate, one operation in some twelve days: below that even the longest run would hardly have any. */
const LEAST_A_SECOND = 1e-6;
const RATE = `expected operations a second, from ${LEAST_A_SECOND} to ${MAX_A_SECOND}`;

export const rate = z
  .number(RATE)
  .positive({ error: 'expected more than 0 operations a second', abort: true })
  .min(LEAST_A_SECOND, RATE)
  .max(MAX_A_SECOND, RATE);
