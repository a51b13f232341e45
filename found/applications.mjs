// The cases in applications/: bugs that `momus test --interleave` found without an invariant. CONTRIBUTING.md describes their fields.
import { readdirSync } from 'node:fs';
import { manifestOf } from './environment.mjs';

/** Lists the directories of the applications, such as `applications/gitea`, in alphabetical order. */
export function applicationNames() {
  return readdirSync(new URL('applications', import.meta.url), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => `applications/${name}`)
    .sort();
}

/** Lists the confirmed bugs of an application. The trial that shows a bug is in the file `ID.yaml`. */
export function bugsOf(name) {
  return Object.entries(manifestOf(name).bugs ?? {}).map(([id, bug]) => ({ ...bug, id }));
}

/** Names the findings in a record of `momus test --json`, as the summary of a search does. A run without a verdict is a finding too. */
export function findingsIn({ valid, verdicts = [], error = 'no verdict' }) {
  if (valid === true) return [];
  if (valid === undefined) return [`crashed: ${error}`];
  const deciding = verdicts.filter((verdict) => verdict.valid === valid);
  if (valid === 'unknown') return deciding.map(({ reason }) => `unknown: ${reason}`);
  return deciding.flatMap(({ anomalies }) =>
    anomalies.map(({ kind, subtype, message }) => `${kind}: ${subtype ?? message}`),
  );
}

/** Returns the class of a finding in a manifest: `bug`, `harmless`, `false` or `unclassified`. */
export function classOf(finding, { bugs = {}, harmless = {}, falsePositives = {} }) {
  if (Object.values(bugs).some(({ findings }) => findings.includes(finding))) return 'bug';
  if (Object.hasOwn(harmless, finding)) return 'harmless';
  return Object.hasOwn(falsePositives, finding) ? 'false' : 'unclassified';
}

/**
 * Returns the control of a trial's spec: the same operations, one at a time and without a fault. A trial is compared with the serial
 * runs of the variants 0 to 2, so the control is none of its own references.
 */
export function controlOf({ trial: { at: _at, call: _call, ...trial }, ...spec }) {
  return { ...spec, trial: { ...trial, kind: 'serial', variant: 3 } };
}
