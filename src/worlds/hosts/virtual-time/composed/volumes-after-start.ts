import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../../core/faults/fault.ts';
import { HOUR } from '../../../../core/world/nanos.ts';
import type { PlannedService } from '../../../compose/host/plan.ts';
import type { NameMapping } from '../../../sim/names/host-names.ts';
import { tryLstat } from '../../../traced/disk/real-files.ts';
import type { MachineFiles } from '../../../traced/kernel/files/machine-files.ts';
import type { MachineRoot, RootMount } from '../../../traced/kernel/files/machine-root.ts';
import type { ContainerContext } from '../launcher.ts';
import { afterFirstStart, type FirstStart, type KeptStart } from '../traced/first-start.ts';
import { readyWithin } from './readiness.ts';
import { programOf } from './service-program.ts';

/** A service that has not run yet, with the context of its run. */
export interface NewService {
  readonly name: NodeId;
  readonly planned: PlannedService;
  readonly root: MachineRoot;
  readonly surroundings: ContainerContext;
  /** All machines of the run, in the order in which they joined the network. */
  readonly machines: readonly NodeId[];
  readonly names: ReadonlyMap<string, readonly NameMapping[]>;
  /** Start date of the run, in ms since the epoch. */
  readonly date: number;
}

/**
 * Fills a database's volumes with the files that its first start produces, as after an earlier `docker compose up`. This applies to
 * images that declare a data directory, if all of the service's volumes start empty. The first start runs without the other
 * services. If the service tries to contact them, the result is discarded, and the service starts with empty volumes in every run.
 */
export function volumesAfterStart(service: NewService): KeptStart {
  const { planned, root, surroundings, name, names, machines } = service;
  const { container, isJob, published } = planned;
  const folders = root.mounts.filter(isEmptyVolume).map(({ target }) => target);
  const hasData = folders.some((folder) => container.dataFolders.includes(folder));
  // Shared volumes and a mount of `/` cannot be cached, because they keep changing.
  const hasUncacheableMount = root.mounts.some(({ kind, source }) => kind === 'shared' || source === '/');
  // A service with published ports is not cached either, because it reaches other services through its own `localhost`.
  if (!hasData || isJob || container.postStart.length > 0 || hasUncacheableMount || published.length > 0)
    return { root, output: [] };
  const withSource = root.mounts.filter(({ source }) => source !== null);
  const { command, health, mounts, stopSignal, service: settings } = container;
  const timing = { readyWithin: readyWithin(health), stopSignal, stopsWithin: settings.stopGracePeriod };
  let hasContactedOthers = false;
  const first: FirstStart = {
    root,
    folders,
    name,
    neighbours: machines,
    ...timing,
    // The first start happens an hour before the run, so that the service's clock never goes backwards.
    date: service.date - HOUR / 1e6,
    // Skip files generated from the Compose file (recognized by `owners`). They are rewritten in each run, and their text is already in
    // the cache key through `mounts`.
    given: withSource.flatMap(({ kind, source, owners }) => (kind === 'disk' && !owners ? source! : [])),
    how: [
      // The image is identified by `root.folder`, which is named after the image's digest.
      ...[root.folder, root.hostname, root.readOnly, root.groups, settings.ulimits, settings.sysctls],
      ...[mounts.map(({ place: _, ...mount }) => mount), command, surroundings, health, settings.ports],
      ...[settings.hasInput, [...names], timing, planned.isAwaited],
    ],
    prepare(machine, lan) {
      for (const [alias, meanings] of names) lan.names.define(alias, meanings);
      machine.files.replace('/etc/hosts', lan.names.hostsFile(name));
      lan.listener = {
        sent(from, to) {
          hasContactedOthers ||= from !== to;
          return 0;
        },
        received() {},
      };
    },
    program: (machine) => programOf(planned, { machine, root, surroundings }, () => {}),
    isLost: ({ files }) => hasContactedOthers || !withSource.every((mount) => isUntouched(files, mount)),
  };
  return afterFirstStart(first);
}

function isEmptyVolume({ kind, source, readOnly }: RootMount): boolean {
  return kind === 'disk' && source === null && !readOnly;
}

/** Whether a machine left a bind mount unchanged. Changes to it would not be cached. */
function isUntouched(files: MachineFiles, { target, source, readOnly }: RootMount): boolean {
  const isSame = (path: string, original: string): boolean =>
    files.realTarget(path) === original &&
    (!tryLstat(original)?.isDirectory() ||
      readdirSync(original).every((name) => isSame(join(path, name), join(original, name))));
  return readOnly || isSame(target, source!);
}
