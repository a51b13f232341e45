import { UPGRADES } from '../../../nemeses/maintenance-upgrades.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { REPAIRS } from '../../core/faults/repair.ts';
import type { NemesisSpec } from '../../core/spec/nemesis-text.ts';
import type { Script, ScriptedFault } from '../../core/spec/script.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { CRASH, classesOf, classOf, type FaultClass, severityOf } from '../../findings/fault-classes.ts';
import { faultName, POWER_LOSS } from '../../findings/fault-names.ts';

/** A test whose faults are scripted. */
export type Scripted = TestSpec & { readonly script: Script };

const UPGRADE: FaultClass = 'upgrade';
const DISK_ERROR: FaultClass = 'disk error';

/**
 * The script without a class of faults. A power loss or a disk error becomes a kill and a kill becomes a pause, so that the schedule
 * changes little.
 */
export function withoutClass(spec: Scripted, faultClass: FaultClass): Scripted {
  if (faultClass === UPGRADE) return withCurrentRelease(spec);
  if (faultClass === POWER_LOSS) return withReplacedFaults(spec, { 'disk/lose-unsynced': 'process/kill' });
  if (faultClass === DISK_ERROR && !spec.written) return withKillsForDiskErrors(spec);
  const milder =
    faultClass === CRASH
      ? withReplacedFaults(withoutClass(spec, POWER_LOSS), {
          'process/kill': 'process/pause',
          'process/start': 'process/resume',
        })
      : spec;
  return withoutFaults(
    milder,
    faultNamesIn(milder).filter((name) => classOf(name) === faultClass),
  );
}

/** The script without these classes. The worst go first, because they turn into milder faults. */
export function withoutClasses(spec: Scripted, classes: readonly FaultClass[]): Scripted {
  return classes.toSorted((a, b) => severityOf(b) - severityOf(a)).reduce(withoutClass, spec);
}

/** A server often stops on a disk error, and so loses what a kill would lose. */
function withKillsForDiskErrors(spec: Scripted): Scripted {
  const failing = new Set<string>();
  const faults = spec.script.faults.flatMap((fault): ScriptedFault[] => {
    if (fault.kind === 'disk/eio' || fault.kind === 'disk/enospc') {
      failing.add(fault.node);
      return [replaced(fault, 'process/kill')];
    }
    return fault.kind === 'disk/heal' && failing.delete(fault.node)
      ? [fault, replaced(fault, 'process/start')]
      : [fault];
  });
  return { ...spec, script: { ...spec.script, faults } };
}

/** Cuts a node off instead of killing it. Unlike a pause, this loses its messages, as a kill does. */
export function withIsolationsForKills(spec: Scripted, nodes: readonly NodeId[]): Scripted {
  const faults = spec.script.faults.map((fault): ScriptedFault => {
    if (fault.kind !== 'process/kill' && fault.kind !== 'process/start') return fault;
    const others = nodes.filter((node) => node !== fault.node);
    const grudge = Object.fromEntries(
      nodes.map((node) => [node, node === fault.node ? others : [fault.node]]),
    );
    return fault.kind === 'process/kill'
      ? replaced(fault, 'network/cut', { grudge, mode: 'drop' })
      : replaced(fault, 'network/heal', { grudge });
  });
  return withoutClass({ ...spec, script: { ...spec.script, faults } }, CRASH);
}

/** The script with power losses that leave the files with these patterns intact. */
export function withSparedFiles(spec: Scripted, patterns: readonly string[]): Scripted {
  if (patterns.length === 0) return spec;
  const faults = spec.script.faults.map((fault) =>
    fault.kind === 'disk/lose-unsynced'
      ? { ...fault, spares: [fault.spares ?? [], patterns].flat().join(' ') }
      : fault,
  );
  return { ...spec, script: { ...spec.script, faults } };
}

export function classesIn(spec: Scripted): FaultClass[] {
  return classesOf(faultNamesIn(spec));
}

/** The script with restarts instead of upgrades, so that it stays on the previous release. */
export function withPreviousRelease(spec: Scripted): Scripted {
  return withReplacedFaults(spec, { 'maintenance/upgrade': 'maintenance/restart' });
}

export function withCurrentRelease(spec: Scripted): Scripted {
  const { upgradeFrom: _, ...current } = withPreviousRelease(spec);
  return { ...current, nemeses: current.nemeses.map(withoutUpgrades) };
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
  const faults = spec.script.faults.map((fault) =>
    Object.hasOwn(kinds, fault.kind) && 'node' in fault ? replaced(fault, kinds[fault.kind]!) : fault,
  );
  return { ...spec, script: { ...spec.script, faults } };
}

/** Another fault at the same moment. It has these fields, or else strikes the same node. */
function replaced(
  fault: ScriptedFault & { readonly node: NodeId },
  kind: string,
  fields: object = { node: fault.node },
): ScriptedFault {
  const { at, on, site, nth, within, optional, after } = fault;
  return JSON.parse(
    JSON.stringify({ at, kind, ...fields, on, site, nth, within, optional, after }),
  ) as ScriptedFault;
}
