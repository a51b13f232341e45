// A spec in memory has the real values of its parameters. Each secret among them is marked by an entry in `variables`, which names the
// environment variable that supplies it to a replay. Stored and printed specs have a placeholder instead of the value.

import { basename } from 'node:path';
import { isPasswordName, isSecret, upperSnakeCase } from '../secrets/is-secret.ts';
import { isDistinctive } from '../secrets/patterns.ts';
import type { Parameters } from '../world/parameters.ts';
import type { PlainParameters } from './plain-parameters.ts';
import { NOT_STORED } from './secrets.ts';

const PREFIX = 'MOMUS_SECRET_';
const PLACEHOLDERS = /<secret:(\w+)>/g;

type Variables = Readonly<Record<string, string | null>>;

/** The settings that can hold secrets. */
interface WithParameters {
  readonly systemParameters?: PlainParameters | undefined;
  readonly workloadParameters?: PlainParameters | undefined;
  readonly nemeses?:
    | readonly { readonly name: string; readonly parameters?: PlainParameters | undefined }[]
    | undefined;
  readonly variables?: Variables | undefined;
}

/** A parameter, or an entry of `settings`, with the variable that would supply it. */
type Text = readonly [value: string, variable: string, name: string];

/** Returns the new value of a text. */
type MapText = (...text: Text) => string;

/** The parameters that may be secrets: texts that differ from their defaults. A default is part of the code. */
export function givenTexts(declared: Parameters, values: Readonly<Record<string, unknown>>): PlainParameters {
  return Object.fromEntries(
    Object.entries(declared).flatMap(([name, { type, default: byDefault }]) =>
      type === 'text' && values[name] !== byDefault ? [[name, String(values[name])]] : [],
    ),
  );
}

/** Returns the variables that mark the secrets among these parameters. */
export function secretMarks(texts: WithParameters): Variables {
  const secrets = textsOf(texts).filter(
    ([value, variable, name]) =>
      value === placeholderOf(variable) || (!value.startsWith('<secret:') && isSecret(name, value)),
  );
  return Object.fromEntries(secrets.map(([, variable]) => [variable, NOT_STORED]));
}

/** The values of a spec's secret parameters, by the names of their variables. */
export function secretParameters(spec: WithParameters): Record<string, string> {
  const marked = textsOf(spec).filter(([, variable]) => spec.variables?.[variable] !== undefined);
  return Object.fromEntries(marked.map(([value, variable]) => [variable, value]));
}

/**
 * Puts the secret parameters of a command's tests into its environment, because it reads their stored runs again for reports and
 * reductions. A parameter with different values in these tests is left out.
 */
export function supplySecrets(specs: readonly WithParameters[]): void {
  const secrets = specs.flatMap((spec) => Object.entries(secretParameters(spec)));
  for (const [name, value] of secrets)
    if (value !== placeholderOf(name) && secrets.every((other) => other[0] !== name || other[1] === value))
      process.env[name] = value;
}

/** Returns a spec as it may be stored or printed. */
export function withoutSecrets<Spec extends WithParameters>(spec: Spec): Spec {
  if (spec.variables === undefined) return spec;
  const variables = Object.fromEntries(
    Object.entries(spec.variables).map(([name, value]) => [
      name,
      value !== null && isSecret(name, value) ? NOT_STORED : value,
    ]),
  );
  const secrets = Object.keys(variables).filter((name) => variables[name] === NOT_STORED);
  const concealed = mapTexts(spec, (value, variable) => {
    if (secrets.includes(variable)) return placeholderOf(variable);
    // A default may come from a variable.
    return secrets.reduce((text, name) => {
      const secret = suppliedValue(name, spec) ?? '';
      const isCertain =
        isDistinctive(secret) || (secret === text && isPasswordName(name) && isSecret(name, secret));
      return isCertain ? text.replaceAll(secret, placeholderOf(name)) : text;
    }, value);
  });
  return { ...concealed, variables };
}

/** Reverses `withoutSecrets` for the parameters. A placeholder stays if its variable is not set, so that a stored run still opens. */
export function withSecretParameters<Spec extends WithParameters>(spec: Spec): Spec {
  return mapTexts(spec, (value) =>
    value.replace(PLACEHOLDERS, (placeholder, name: string) => {
      const isKnown = name.startsWith(PREFIX) || spec.variables?.[name] !== undefined;
      return (isKnown ? suppliedValue(name, spec) : undefined) ?? placeholder;
    }),
  );
}

/** Says which secrets a system test lacks, and how to supply them. Undefined if it has all. */
export function missingSecrets(spec: WithParameters): string | undefined {
  const inParameters = textsOf(spec).flatMap(([value]) =>
    [...value.matchAll(PLACEHOLDERS)].map(([, name]) => name!),
  );
  const unset = Object.keys(spec.variables ?? {}).filter(
    (name) =>
      spec.variables![name] === NOT_STORED &&
      !name.startsWith(PREFIX) &&
      suppliedValue(name, spec) === undefined,
  );
  const names = [...new Set([...inParameters, ...unset])];
  if (names.length === 0) return undefined;
  const assignments = names.map((name) => `${name}=...`).join(' ');
  return `this test needs secrets, which Momus does not store: set them in this shell, as in export ${assignments}`;
}

function placeholderOf(variable: string): string {
  return `<secret:${variable}>`;
}

function suppliedValue(name: string, { variables }: WithParameters): string | undefined {
  const given = variables?.[name];
  return typeof given === 'string' && given !== NOT_STORED ? given : process.env[name];
}

function textsOf(spec: WithParameters): Text[] {
  const texts: Text[] = [];
  mapTexts(spec, (...text) => {
    texts.push(text);
    return text[0];
  });
  return texts;
}

function mapTexts<Spec extends WithParameters>(spec: Spec, map: MapText): Spec {
  const { systemParameters, workloadParameters, nemeses } = spec;
  return {
    ...spec,
    ...(systemParameters && { systemParameters: mapParameters(systemParameters, '', map) }),
    ...(workloadParameters && { workloadParameters: mapParameters(workloadParameters, 'workload.', map) }),
    ...(nemeses && {
      nemeses: nemeses.map((nemesis) => {
        const scope = `${basename(nemesis.name).split('.')[0]}.`;
        return nemesis.parameters
          ? { ...nemesis, parameters: mapParameters(nemesis.parameters, scope, map) }
          : nemesis;
      }),
    }),
  };
}

function mapParameters(parameters: PlainParameters, scope: string, map: MapText): PlainParameters {
  const mapText = (name: string, value: string): string => {
    if (name !== 'settings' || !/^[\w.:/ -]+=/.test(value))
      return map(value, variableFor(scope + name), name);
    return value
      .split(';')
      .map((entry) =>
        entry.replace(
          /^([^=]+)=(.*)/,
          (_, key: string, text: string) =>
            `${key}=${map(text, variableFor(`${scope}settings.${key.trim()}`), key.trim())}`,
        ),
      )
      .join(';');
  };
  return Object.fromEntries(
    Object.entries(parameters).map(([name, value]) => [
      name,
      typeof value === 'string' ? mapText(name, value) : value,
    ]),
  );
}

function variableFor(name: string): string {
  return PREFIX + upperSnakeCase(name);
}
