import type { Anomaly } from '../../checkers/checker.ts';
import { hadEffect } from '../../checkers/history/fault-spans.ts';
import type { History } from '../../histories/history.ts';
import type { ResolvedSpec, SystemTest } from '../core/spec/resolve.ts';
import type { TestSpec } from '../core/spec/test-spec.ts';
import type { AnyParameterValues } from '../core/world/parameters.ts';
import type { FailurePattern, Weakness } from '../core/world/system.ts';
import { locatingEvents } from '../report/violation-time.ts';
import { programsOf } from '../run/judging/judge.ts';
import { isOlder } from '../worlds/local/npm-packages.ts';
import { installedIn } from '../worlds/local/programs/required.ts';
import { versionOf } from '../worlds/local/programs/version.ts';
import { faultsBefore, lastEventOf, nodesHitBefore } from './fault-names.ts';
import { coveringKeys } from './symptom.ts';

/** The version of the first program that a system requires, if that program prints one. */
export function serverVersionOf(test: ResolvedSpec): string | undefined {
  return test.kind === 'system' ? versionIn(test) : undefined;
}

/** The documented weaknesses that apply to a run. `test` is the campaign's test, and `spec` is the run that was drawn from it. */
export function weaknessesOf(test: ResolvedSpec, spec: TestSpec): Weakness[] {
  if (test.kind !== 'system') return [];
  return (test.system.weaknesses?.(parametersOf(test, spec)) ?? [])
    .filter(
      ({ fixedIn }) => fixedIn === undefined || versionsIn(test, spec).some((one) => isOlder(one, fixedIn)),
    )
    .map((weakness) =>
      weakness.nodes ? { ...weakness, nodes: Math.min(weakness.nodes, spec.nodes) } : weakness,
    );
}

/** The known bug of the run's server version that matches an anomaly. `fixedIn` is the fixed release of that version's branch. */
export function upstreamBugOf(
  test: ResolvedSpec,
  spec: TestSpec,
  symptomKey: string,
  anomaly: Anomaly,
  history: History,
): { about: string; link: string; fixedIn?: string } | undefined {
  if (test.kind !== 'system') return undefined;
  for (const bug of test.system.upstreamBugs?.(parametersOf(test, spec)) ?? []) {
    if (!allows(bug, symptomKey, anomaly, history)) continue;
    const { about, link, versions } = bug;
    if (versions === undefined) return { about, link };
    for (const version of versionsIn(test, spec)) {
      const range = versions.find(
        ({ since, fixedIn }) =>
          !isOlder(version, since) && (fixedIn === undefined || isOlder(version, fixedIn)),
      );
      if (range) return { about, link, ...(range.fixedIn && { fixedIn: range.fixedIn }) };
    }
  }
  return undefined;
}

/** Whether an anomaly, whose symptom has this key, matches a weakness or an upstream bug. */
export function allows(
  { anomalies, message, after, without, operation, nodes }: FailurePattern & Pick<Weakness, 'nodes'>,
  key: string,
  anomaly: Anomaly,
  history: History,
): boolean {
  // A weakness that allows stale reads does not allow a stale read which shows that data is lost for good.
  const isListed =
    [key, ...coveringKeys(key)].some((one) => anomalies.includes(one)) ||
    (anomalies.includes(anomaly.kind) && anomaly.loss === undefined);
  if (!isListed || message?.test([anomaly.message, ...(anomaly.stack ?? [])].join('\n')) === false)
    return false;
  const events = locatingEvents(anomaly, history);
  const faults = faultsBefore(events, history, hadEffect);
  return (
    (after?.some((name) => faults.includes(name)) ?? true) &&
    (nodes === undefined || nodesHitBefore(events, history, after ?? faults).size >= nodes) &&
    !without?.some((name) => faults.includes(name)) &&
    (operation === undefined || hasOperation(operation, history, lastEventOf(events, history)))
  );
}

/** Whether an operation that began before the event `last` matches. If `last` is -1, any operation counts. */
function hasOperation(pattern: RegExp, history: History, last: number): boolean {
  for (let i = 0; i < (last < 0 ? history.length : last); i++) {
    const end = history.pair[i]!;
    if (end >= 0 && end < i) continue;
    const outcome = end < 0 ? [] : [history.value(end), history.error(end)];
    if (pattern.test(JSON.stringify([history.fName(i), history.value(i), ...outcome]))) return true;
  }
  return false;
}

/** The parameters of a test, with the server settings that were drawn for one of its runs. */
function parametersOf(test: SystemTest, { systemParameters: { settings } }: TestSpec): AnyParameterValues {
  return { ...test.systemParameters, ...(settings !== undefined && { settings }) };
}

/** The server versions of a run: the tested version, and the version from which it upgrades. */
function versionsIn(test: SystemTest, { upgradeFrom }: TestSpec): string[] {
  const previous = upgradeFrom === undefined ? undefined : versionIn(test, upgradeFrom);
  return [versionIn(test), previous].filter((version) => version !== undefined);
}

function versionIn(test: SystemTest, installation?: string): string | undefined {
  const server = programsOf(test).slice(0, 1);
  const [program] = installation === undefined ? server : installedIn(installation, server);
  return (program && versionOf(program)) || undefined;
}
