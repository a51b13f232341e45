import type { ResolvedSpec } from '../core/spec/resolve.ts';
import { withoutSecrets } from '../core/spec/secret-parameters.ts';
import type { TestSpec } from '../core/spec/test-spec.ts';
import { ownSettings } from '../core/world/server-parameters.ts';

/** The parameters and server settings that a campaign has drawn for a run of its test, as `name=value`. */
export function drawnSettings(spec: TestSpec, test: ResolvedSpec): string[] {
  if (test.kind !== 'system') return [];
  const { systemParameters } = withoutSecrets(spec);
  const fixed = test.spec.systemParameters;
  const fixedNames = ownSettings(fixed).map(([name]) => name);
  const settings = ownSettings(systemParameters).filter(([name]) => !fixedNames.includes(name));
  const parameters = Object.entries(systemParameters).filter(
    ([name, value]) =>
      name !== 'settings' && !Object.hasOwn(fixed, name) && value !== test.system.parameters[name]?.default,
  );
  return [...parameters, ...settings].map(([name, value]) => `${name}=${value}`);
}

/** The name in `name=value`. */
export function settingName(setting: string): string {
  return setting.split('=', 1)[0]!;
}

/** The test with the defaults of these parameters and settings. */
export function withoutSettings<Spec extends TestSpec>(spec: Spec, names: readonly string[]): Spec {
  if (names.length === 0) return spec;
  const isKept = ([name]: readonly [string, unknown]) => !names.includes(name);
  const { settings: _, ...parameters } = Object.fromEntries(
    Object.entries(spec.systemParameters).filter(isKept),
  );
  const settings = ownSettings(spec.systemParameters)
    .filter(isKept)
    .map((pair) => pair.join('='))
    .join(';');
  return { ...spec, systemParameters: { ...parameters, ...(settings !== '' && { settings }) } };
}
