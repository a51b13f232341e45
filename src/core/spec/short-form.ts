import { defaultTimeLimit, worldOfTest } from '../world/function-tests.ts';
import { DEFAULT_TRIALS } from '../world/interleaving.ts';
import { own } from '../world/own.ts';
import type { AnyParameterValues, Parameters } from '../world/parameters.ts';
import { worldsOf } from '../world/system.ts';
import { withPlaces } from './nemesis-parameters.ts';
import { formatNemesis, formatPlain } from './nemesis-text.ts';
import { type PlainParameters, plainParameters } from './plain-parameters.ts';
import { quoted } from './quoted.ts';
import type { ResolvedNemesis, ResolvedSpec, SystemTest } from './resolve.ts';
import type { FunctionTest } from './resolve-function-test.ts';
import { withoutSecrets } from './secret-parameters.ts';
import { ALL_SETTINGS, flagName, plainValue, type SettingName } from './settings/settings.ts';
import { type RunSettings, sizesOf, type TestSpec } from './test-spec.ts';

/** Formats a nemesis for the command line, omitting default parameters: `kill:interval=5s`. */
export function shortNemesis(nemesis: ResolvedNemesis): string {
  return formatNemesis(shortSpecOf(nemesis));
}

/** Formats all nemeses of a test, or returns `none`. */
export function shortNemeses(test: ResolvedSpec, separator = ','): string {
  if (test.kind === 'function' || test.nemeses.length === 0) return 'none';
  const { nemeses } = withoutSecrets({
    nemeses: test.nemeses.map(shortSpecOf),
    variables: test.spec.variables,
  });
  return nemeses.map((nemesis) => formatNemesis(nemesis)).join(separator);
}

function shortSpecOf({ nemesis, parameters }: ResolvedNemesis): TestSpec['nemeses'][number] {
  return { name: nemesis.name, parameters: withPlaces(nonDefault(nemesis.parameters, parameters)) };
}

/** Formats a test's workload like `shortNemesis`. For a function test, returns the test's name. */
export function shortWorkload(test: ResolvedSpec): string {
  if (test.kind === 'function') return formatNemesis({ name: test.spec.workload, parameters: {} });
  const { workload, workloadOptions } = test;
  const { workloadParameters: parameters } = withoutSecrets({
    workloadParameters: nonDefault(workload.parameters, workloadOptions.parameters),
    variables: test.spec.variables,
  });
  return formatNemesis({ name: workload.name, parameters });
}

/** Returns the shortest `momus` arguments that run exactly this test, quoted for a shell. */
export function testArguments(resolved: ResolvedSpec): string[] {
  const { system, seed } = resolved.spec;
  const rest = resolved.kind === 'function' ? functionArguments(resolved) : systemArguments(resolved);
  return ['test', system, ...rest, '--seed', String(seed)].map(quoted);
}

/** Formats the system parameters that differ from their defaults, each as `name=value`. */
export function shortParameters(test: ResolvedSpec): string[] {
  if (test.kind === 'function')
    return Object.entries(test.spec.systemParameters)
      .filter(([name, value]) => value !== test.declared.parameters?.[name])
      .map(([name, value]) => `${name}=${value}`);
  const { systemParameters } = withoutSecrets({
    systemParameters: nonDefault(test.system.parameters, test.systemParameters),
    variables: test.spec.variables,
  });
  return Object.entries(systemParameters).map(([name, value]) => `${name}=${formatPlain(value)}`);
}

function functionArguments(test: FunctionTest): string[] {
  const { spec, declared } = test;
  const { timeLimit = defaultTimeLimit(spec.world) } = declared;
  // Only an explicit `--world` turns tracing off. Without it, installed servers would replace their emulators.
  const defaultWorld = spec.traced === undefined ? declared.world : worldOfTest(declared);
  return [
    '-t',
    spec.workload,
    ...shortParameters(test).flatMap((parameter) => ['--param', parameter]),
    ...flagsFor(spec, {
      ...(sizesOf(spec) as RunSettings),
      ...(declared.accept && { accept: declared.accept }),
      model: spec.model,
      timeLimit,
      ...(defaultWorld && { world: defaultWorld }),
    }),
  ];
}

function systemArguments(test: SystemTest): string[] {
  const { spec, system, defaults, assumes } = test;
  return [
    ...spec.bugs.flatMap((bug) => ['--bug', bug]),
    '--workload',
    shortWorkload(test),
    '--nemesis',
    shortNemeses(test),
    ...shortParameters(test).flatMap((parameter) => ['--param', parameter]),
    ...flagsFor(spec, {
      ...defaults,
      model: assumes,
      world: worldsOf(system)[0],
    }),
  ];
}

/** Settings whose flags the callers of `flagsFor` format themselves. */
const FORMATTED_SEPARATELY: ReadonlySet<SettingName> = new Set([
  'bugs',
  'systemParameters',
  'workload',
  'workloadParameters',
  'nemeses',
  'seed',
]);

/** Returns flags for the settings that differ from `baseline`. A setting that `baseline` lacks is compared with its global default. */
function flagsFor(spec: TestSpec, baseline: Partial<TestSpec>): string[] {
  return ALL_SETTINGS.flatMap(([path, { flag, default: byDefault = false }]) => {
    const value = valueAt(spec, path);
    if (flag === undefined || value === undefined || FORMATTED_SEPARATELY.has(path)) return [];
    if (value === (valueAt(baseline, path) ?? byDefault)) return [];
    const name = flagName(flag);
    if (path === 'accept')
      return Object.entries(spec.accept ?? {})
        .filter(([spot, reason]) => baseline.accept?.[spot] !== reason)
        .flatMap((entry) => [name, entry.join('=')]);
    if (value === true) return [name];
    if (path === 'interleave') return [value === DEFAULT_TRIALS ? name : `${name}=${value}`];
    return [value].flat().flatMap((item) => [name, String(plainValue(path, item))]);
  });
}

/** Returns the value at a dotted path in a spec, such as `model.timing`. */
function valueAt(spec: object, path: string): unknown {
  return path
    .split('.')
    .reduce<unknown>((parent, name) => (parent as Record<string, unknown> | undefined)?.[name], spec);
}

/** Returns the parameters whose values differ from their defaults. */
function nonDefault(declared: Parameters, values: AnyParameterValues): PlainParameters {
  const different = Object.entries(values).filter(
    ([name, value]) => String(value) !== String(own(declared, name)?.default),
  );
  return plainParameters(declared, Object.fromEntries(different));
}
