import { basename } from 'node:path';
import type { ResolvedSpec } from '../core/spec/resolve.ts';
import { withoutSecrets } from '../core/spec/secret-parameters.ts';
import type { TestSpec } from '../core/spec/test-spec.ts';
import { ownSettings } from '../core/world/server-parameters.ts';

/** Names a system with its seeded bugs and, for a function test, the test's name. Omits the directory, so that a project can move. */
export function systemOf({ system, bugs = [], written, workload }: TestSpec): string {
  const name = [basename(system), ...(written ? [JSON.stringify(workload)] : [])].join(' ');
  return bugs.length === 0 ? name : `${name} with ${bugs.join(', ')}`;
}

/**
 * Names a system with its non-default parameters, so that a finding in a weak configuration does not hide the same symptom
 * in a strong configuration. Omits the version and the use of roles, so that findings survive a change of either.
 */
export function subjectOf(test: ResolvedSpec): string {
  return subjectWith(test, withoutSecrets(test.spec));
}

/** Like `subjectOf`, with the parameters of `spec`. */
export function subjectWith(test: ResolvedSpec, spec: TestSpec): string {
  if (test.kind !== 'system') return systemOf(test.spec);
  const { system, systemParameters } = test;
  const changed = Object.keys(spec.systemParameters)
    .filter((name) => !['version', 'reference-version', 'settings'].includes(name))
    .filter((name) => !system.parameters[name]?.enablesRoles)
    .filter((name) => systemParameters[name] !== system.parameters[name]?.default)
    .map((name) => `${name}=${spec.systemParameters[name]}`);
  // Ignore the settings of the system's variants, which only make the search more effective.
  const tuning = (system.variants ?? []).flatMap(ownSettings).map((pair) => pair.join('='));
  const settings = ownSettings(spec.systemParameters).map((pair) => pair.join('='));
  const nonDefault = [...changed, ...settings.filter((setting) => !tuning.includes(setting))].sort();
  return nonDefault.length === 0 ? systemOf(spec) : `${systemOf(spec)} (${nonDefault.join(', ')})`;
}
