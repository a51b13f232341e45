import { didYouMean } from '../text/did-you-mean.ts';

/**
 * An assertion over the lines that servers print. The named groups `key` and `value` of its pattern capture an observation.
 * `agree`: each key has one value on all nodes; without a group `value`, only one node may log each key. `increases`: the value
 * never decreases on a node. `forbid`: no line matches. Each of these fields holds the assertion's name.
 */
export type LogAssertion = {
  readonly pattern: RegExp;
  /** If true, a run in which the assertion compares nothing has no blind spot. */
  readonly optional?: boolean;
} & (
  | { readonly agree: string }
  | { readonly increases: string; readonly acrossRestarts?: boolean }
  | { readonly forbid: string }
);

const FORMS = ['agree', 'increases', 'forbid'];
const FLAGS = ['optional', 'acrossRestarts'];
const FIELDS = [...FORMS, ...FLAGS, 'pattern'];

/** Describes the first mistake in a module's `assertions`. */
export function problemWithAssertions(assertions: unknown = []): string | undefined {
  if (!Array.isArray(assertions)) return 'assertions must be an array';
  for (const [i, assertion] of assertions.entries()) {
    const problem = problemWith(typeof assertion === 'object' ? { ...assertion } : {});
    if (problem !== undefined) return `assertions[${i}] ${problem}`;
  }
  return undefined;
}

function problemWith(assertion: Readonly<Record<string, unknown>>): string | undefined {
  const unknown = Object.keys(assertion).find((field) => !FIELDS.includes(field));
  if (unknown !== undefined) return `has the unknown field "${unknown}"${didYouMean(unknown, FIELDS)}`;
  const [form, ...others] = FORMS.filter((field) => field in assertion);
  if (form === undefined || others.length > 0) return `needs exactly one of the fields ${FORMS.join(', ')}`;
  if (typeof assertion[form] !== 'string' || assertion[form] === '') return `needs a name in "${form}"`;
  const flag = FLAGS.find((field) => typeof (assertion[field] ?? false) !== 'boolean');
  if (flag !== undefined) return `needs true or false in "${flag}"`;
  if (form !== 'increases' && 'acrossRestarts' in assertion)
    return 'has "acrossRestarts", which applies only to "increases"';
  const { pattern } = assertion;
  if (!(pattern instanceof RegExp)) return 'needs a regular expression in "pattern"';
  if (form === 'forbid') return undefined;
  // The empty alternative always matches, and the match lists all groups.
  const groups = Object.keys(new RegExp(`${pattern.source}|`, pattern.flags).exec('')!.groups ?? {});
  const stray = groups.find((group) => group !== 'key' && group !== 'value');
  if (stray !== undefined) return `has the group "${stray}"; only "key" and "value" are allowed`;
  if (form === 'increases' && !groups.includes('value')) return 'needs a group (?<value>...) in its pattern';
  return groups.length === 0 ? 'needs a group (?<key>...) or (?<value>...) in its pattern' : undefined;
}
