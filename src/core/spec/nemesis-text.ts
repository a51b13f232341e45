import { UsageError } from '../errors/usage-error.ts';
import { inQuotes } from '../text/in-quotes.ts';
import type { PlainParameter, PlainParameters } from './plain-parameters.ts';

/** A nemesis as a spec names it. */
export interface NemesisSpec {
  readonly name: string;
  readonly parameters: PlainParameters;
}

/**
 * Parses nemeses in command-line syntax. `partition:kinds=halves+ring,interval=5s,kill` has two, because a `parameter=value`
 * after a comma belongs to the preceding nemesis. `none` is ignored.
 */
export function parseNemeses(text: string): NemesisSpec[] {
  const nemeses: { name: string; parameters: Record<string, string> }[] = [];
  for (const piece of text.split(',').map((part) => part.trim())) {
    const colon = piece.indexOf(':');
    const continuesPrevious = piece.includes('=') && (colon < 0 || colon > piece.indexOf('='));
    if (!continuesPrevious) nemeses.push({ name: colon < 0 ? piece : piece.slice(0, colon), parameters: {} });
    const parameter = continuesPrevious ? piece : colon < 0 ? '' : piece.slice(colon + 1);
    if (parameter === '') continue;
    const { name, value } = parseAssignment(parameter, `nemesis ${inQuotes(text)}`);
    const nemesis = nemeses.at(-1);
    if (nemesis === undefined)
      throw new UsageError(`nemesis ${inQuotes(text)}: begins with a parameter; write name:${parameter}`);
    // Use `fromEntries`, because a plain assignment would lose a parameter named `__proto__`.
    nemesis.parameters = Object.fromEntries([...Object.entries(nemesis.parameters), [name, value]]);
  }
  return nemeses.filter(({ name }) => name !== 'none');
}

/** Parses exactly one nemesis. Throws a `UsageError` if the text names no nemesis or several. */
export function parseNemesis(text: string): NemesisSpec {
  const nemeses = parseNemeses(text);
  if (nemeses.length !== 1)
    throw new UsageError(`${inQuotes(text)} is not a single nemesis; give each nemesis its own entry`);
  return nemeses[0]!;
}

/** Parses `name=value`. Otherwise throws a `UsageError` whose message begins with `where`. */
export function parseAssignment(text: string, where: string): { name: string; value: string } {
  const equals = text.indexOf('=');
  if (equals < 1) throw new UsageError(`${where}: ${inQuotes(text)} is not a parameter; write name=value`);
  return { name: text.slice(0, equals), value: text.slice(equals + 1) };
}

/** Formats a nemesis in the syntax of `parseNemeses`. */
export function formatNemesis({ name, parameters }: NemesisSpec): string {
  const given = Object.entries(parameters).map(([key, value]) => `${key}=${formatPlain(value)}`);
  return given.length === 0 ? name : `${name}:${given.join(',')}`;
}

/** Formats a parameter's value for the command line. Lists are joined by `+`. */
export function formatPlain(value: PlainParameter): string {
  return Array.isArray(value) ? value.join('+') : String(value);
}
