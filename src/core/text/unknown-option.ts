import { didYouMean } from './did-you-mean.ts';

/**
 * Returns why `options` is not an object with only these `names`, or undefined if it is. An unknown option would have no effect, and
 * could switch a check off. `suggestions` maps other tools' option names to advice.
 */
export function findOptionError(
  options: unknown,
  names: readonly string[],
  suggestions: Readonly<Record<string, string>> = {},
): string | undefined {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    return `the options must be an object, as in { ${names[0]}: ... }`;
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown === undefined) return undefined;
  const advice = Object.hasOwn(suggestions, unknown)
    ? ` (${suggestions[unknown]})`
    : didYouMean(unknown, names);
  const all =
    names.length === 1
      ? `only option is ${names[0]}`
      : `options are ${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
  return `unknown option ${unknown}${advice}; the ${all}`;
}
