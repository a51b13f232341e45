import type { PlainParameters } from '../../../core/spec/plain-parameters.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { ownSettings } from '../../../core/world/server-parameters.ts';

/** The prefix of a tunable that sets a parameter of the system. Other tunables are settings of the server. */
const PARAMETER_PREFIX = 'param.';

export interface TunableOptions {
  /** The names of the user's parameters, which no draw may change. */
  readonly given: readonly string[];
  /** Whether a setting of the server may also keep its default. */
  readonly keepsDefaults: boolean;
}

/** The parameters of the cell, with values for the tunables that they do not set yet. */
export function drawParameters(
  { system, spec }: SystemTest,
  { given, keepsDefaults }: TunableOptions,
  random: RandomStream,
): PlainParameters {
  const isParameter = (name: string) => name.startsWith(PARAMETER_PREFIX);
  const drawn = Object.entries(
    drawValues(system.tunables, random, (name) => keepsDefaults || isParameter(name)),
  );
  const parameters = drawn
    .flatMap(([name, value]) =>
      isParameter(name) ? [[name.slice(PARAMETER_PREFIX.length), value] as const] : [],
    )
    .filter(([name]) => !given.includes(name));
  const all = { ...Object.fromEntries(parameters), ...spec.systemParameters };
  if (system.tunables === undefined || !Object.hasOwn(system.parameters, 'settings')) return all;
  const own = ownSettings(spec.systemParameters);
  const settings = drawn.filter(([name]) => !isParameter(name) && own.every(([other]) => other !== name));
  return { ...all, settings: [...settings, ...own].map(([name, value]) => `${name}=${value}`).join(';') };
}

/** Picks one value for each name. If `mayOmit` accepts a name, leaving it out is as likely as each of its values. */
export function drawValues(
  choices: Readonly<Record<string, readonly PlainParameters[string][]>> | undefined,
  random: RandomStream,
  mayOmit: (name: string) => boolean = () => false,
): PlainParameters {
  return Object.fromEntries(
    Object.entries(choices ?? {}).flatMap(([name, values]) => {
      const value = values[random.int(values.length + Number(mayOmit(name)))];
      return value === undefined ? [] : [[name, value]];
    }),
  );
}
