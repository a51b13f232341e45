import type { Binding } from '../../realm/internals.ts';
import type { Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';

type Values = Record<string, unknown>;

interface OptionInfo {
  readonly type: number;
  readonly defaultIsTrue: boolean;
}

/** String options that the program must not inherit from the flags of Momus's own process. */
const STRING_OPTIONS = [
  ...['--eval', '--input-type', '--experimental-default-type', '--redirect-warnings'],
  ...['--title', '--unhandled-rejections', '--trace-require-module'],
];

let defaults: Values | undefined;

/** `internalBinding('options')`: Node's defaults plus the program's own flags, without the flags of Momus's process. */
export function options({ program }: Owner, real: Binding): Binding {
  defaults ??= defaultsOf(real);
  const values: Values = { __proto__: null, ...defaults, ...program.flags?.values };
  // In the main thread, `beforeMain` loads these modules as program code. In worker threads, the library does.
  if (program.thread === undefined) values['--require'] = [];
  return withOverrides(real, { getCLIOptionsValues: () => values, getOptionsAsFlags: () => [] });
}

function defaultsOf(real: Binding): Values {
  const { kBoolean, kStringList } = real.types;
  const infos: ReadonlyMap<string, OptionInfo> = real.getCLIOptionsInfo().options;
  const values: Values = { __proto__: null, ...real.getCLIOptionsValues() };
  for (const [name, { type, defaultIsTrue }] of infos) {
    if (type === kBoolean) {
      values[name] = defaultIsTrue;
      values[`--no-${name.slice(2)}`] = !defaultIsTrue;
    } else if (type === kStringList) values[name] = [];
  }
  // Turn off Node's type stripping, because Momus compiles TypeScript itself on all versions.
  for (const name of ['--strip-types', '--experimental-strip-types'])
    if (name in values) values[name] = false;
  for (const name of STRING_OPTIONS) if (name in values) values[name] = '';
  return values;
}
