import { isDeepStrictEqual } from 'node:util';
import { UPGRADES } from '../../../nemeses/maintenance-upgrades.ts';
import { REPAIRS } from '../../core/faults/repair.ts';
import type { NemesisSpec } from '../../core/spec/nemesis-text.ts';
import type { Script, ScriptedFault } from '../../core/spec/script.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { faultName, identifyingFaults, isDamage, KILL, POWER_LOSS } from '../findings/fault-names.ts';
import type { Reducer } from './reducer.ts';

/** A test whose faults are scripted. */
export type Scripted = TestSpec & { readonly script: Script };

/**
 * Removes whole kinds of faults, the destructive kinds first, and replaces others with milder kinds. `attempt` offers a candidate to
 * the reducer. `isMinor` marks a candidate that deserves fewer seeds, because it is unlikely to change the ID of a finding.
 */
export async function minimizeFaultKinds(
  reducer: Reducer<Scripted>,
  attempt: (candidate: Scripted, isMinor?: boolean) => Promise<boolean>,
): Promise<void> {
  const faultNames = () => faultNamesIn(reducer.spec);
  const remove = async (removedNames: readonly string[], isMinor = false) =>
    removedNames.length > 0 && (await attempt(withoutFaults(reducer.spec, removedNames), isMinor));

  // A failure needs an upgrade only if neither version shows it alone. The current version matters more.
  if (reducer.spec.upgradeFrom !== undefined) {
    const restarting = withReplacedFaults(reducer.spec, { 'maintenance/upgrade': 'maintenance/restart' });
    const { upgradeFrom: _, ...current } = restarting;
    if (!(await attempt({ ...current, nemeses: current.nemeses.map(withoutUpgrades) })))
      await attempt(restarting);
  }
  await remove(faultNames(), true);
  await remove(faultNames().filter(isDamage));
  for (const name of faultNames().filter(isDamage)) await remove([name]);
  if (faultNames().includes(POWER_LOSS))
    await attempt(withReplacedFaults(reducer.spec, { 'disk/lose-unsynced': 'process/kill' }));
  if (faultNames().includes(KILL) && !faultNames().includes(POWER_LOSS))
    await attempt(
      withReplacedFaults(reducer.spec, {
        'process/kill': 'process/pause',
        'process/start': 'process/resume',
      }),
    );
  for (const name of faultNames().filter((other) => !isDamage(other))) {
    const changesId = !isDeepStrictEqual(
      identifyingFaults(faultNames()),
      identifyingFaults(faultNames().filter((other) => other !== name)),
    );
    await remove([name], !changesId);
  }
}

/** The names of a script's kinds of faults, as findings list them. */
export function faultNamesIn({ script }: Scripted): string[] {
  return [...new Set(script.faults.flatMap((fault) => faultName(fault.kind, fault) ?? []))].sort();
}

/** A saved test draws new faults from its nemeses, so they must work without a previous release. */
function withoutUpgrades(nemesis: NemesisSpec): NemesisSpec {
  const { name, parameters } = nemesis;
  if (name !== 'maintenance' || !Array.isArray(parameters.kinds)) return nemesis;
  const kinds = new Set<string>(parameters.kinds.map((kind) => (kind in UPGRADES ? 'restart' : kind)));
  return { name, parameters: { ...parameters, kinds: [...kinds] } };
}

/** The test without these faults, and without repairs that have nothing left to repair. */
export function withoutFaults(spec: Scripted, names: readonly string[]): Scripted {
  const kept = spec.script.faults.filter((fault) => !names.includes(faultName(fault.kind, fault) ?? ''));
  const kinds = new Set(kept.map(({ kind }) => kind));
  const faults = kept.filter(({ kind }) => REPAIRS[kind]?.some((repaired) => kinds.has(repaired)) ?? true);
  return { ...spec, script: { ...spec.script, faults } };
}

/** Replaces fault kinds with milder ones, on the same nodes and at the same moments. */
function withReplacedFaults(spec: Scripted, kinds: Readonly<Record<string, string>>): Scripted {
  const faults = spec.script.faults.map((fault) => {
    if (!Object.hasOwn(kinds, fault.kind) || !('node' in fault)) return fault;
    const { at, node, on, site, nth, within, optional, after } = fault;
    return JSON.parse(
      JSON.stringify({ at, kind: kinds[fault.kind], node, on, site, nth, within, optional, after }),
    ) as ScriptedFault;
  });
  return { ...spec, script: { ...spec.script, faults } };
}
