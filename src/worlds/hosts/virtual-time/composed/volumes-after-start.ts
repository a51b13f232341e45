import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../../core/faults/fault.ts';
import { HOUR } from '../../../../core/world/nanos.ts';
import { NEWEST, type Semantics } from '../../../../core/world/semantics.ts';
import type { PlannedService } from '../../../compose/host/plan.ts';
import type { Meaning } from '../../../sim/names/host-names.ts';
import { lookAt } from '../../../traced/disk/look-at.ts';
import type { MachineFiles } from '../../../traced/kernel/files/machine-files.ts';
import type { MachineRoot, RootMount } from '../../../traced/kernel/files/machine-root.ts';
import type { Surroundings } from '../launcher.ts';
import { afterFirstStart, type KeptStart } from '../traced/first-start.ts';
import { readyWithin } from './readiness.ts';
import { programOf } from './service-program.ts';

/** A service that has not run yet, among the machines of its run. */
export interface NewService {
  readonly name: NodeId;
  readonly planned: PlannedService;
  readonly root: MachineRoot;
  readonly surroundings: Surroundings;
  /** All machines of the run, in the order in which they joined the network. */
  readonly machines: readonly NodeId[];
  readonly names: ReadonlyMap<string, readonly Meaning[]>;
  /** The date when the run begins, ms since 1970. */
  readonly date: number;
  /** Default: the newest. */
  readonly semantics?: Semantics;
}

/**
 * Lets a database begin with the volume that its first start makes, as after an earlier `docker compose up`. That is so for images that say where their data lie, if all the volumes of the service begin empty. It must do without
 * the other services at its first start: one that sends them anything then begins with empty volumes in each run.
 */
export function volumesAfterStart(service: NewService): KeptStart {
  const { planned, root, surroundings, name, names, machines, semantics = NEWEST } = service;
  const { container, isJob, published } = planned;
  const folders = root.mounts.filter(isEmptyVolume).map(({ target }) => target);
  const hasData = folders.some((folder) => container.dataFolders.includes(folder));
  // The whole machine (`/`) changes all the time.
  const hasOther = root.mounts.some(({ kind, source }) => kind === 'shared' || source === '/');
  // With published ports the other services are at its own `localhost`.
  if (!hasData || isJob || hasOther || published.length > 0) return { root, output: [] };
  const brought = root.mounts.filter(({ source }) => source !== null);
  const { command, health, mounts, service: settings } = container;
  const timing = semantics.legacyCompose
    ? {}
    : {
        readyWithin: readyWithin(health, semantics),
        stopSignal: container.stopSignal,
        stopsWithin: settings.stopGracePeriod,
      };
  let hasAsked = false;
  return afterFirstStart({
    ...{ root, folders, name, neighbours: machines },
    ...timing,
    // Its clock never goes back.
    date: service.date - HOUR / 1e6,
    // Files of the compose file itself are new in each run, and have owners; `mounts` has their texts.
    given: brought.flatMap(({ kind, source, owners }) => (kind === 'disk' && !owners ? source! : [])),
    how: [
      // The folder of an image has its digest as its name.
      ...[root.folder, root.hostname, root.readOnly, root.groups, settings.ulimits, settings.sysctls],
      ...[mounts.map(({ place: _, ...mount }) => mount), command, surroundings, health, settings.ports],
      ...[settings.hasInput, [...names], timing, planned.isAwaited],
    ],
    prepare(machine, lan) {
      for (const [alias, meanings] of names) lan.names.define(alias, meanings);
      machine.files.replace('/etc/hosts', lan.names.hostsFile(name));
      lan.listener = {
        sent(from, to) {
          hasAsked ||= from !== to;
          return 0;
        },
        received() {},
      };
    },
    program: (machine) => programOf(planned, { machine, root, surroundings, semantics }, () => {}),
    isLost: ({ files }) => hasAsked || !brought.every((mount) => isUntouched(files, mount)),
  });
}

function isEmptyVolume({ kind, source, readOnly }: RootMount): boolean {
  return kind === 'disk' && source === null && !readOnly;
}

/** Whether a machine has changed nothing about a file or folder of the user's: that would be lost. */
function isUntouched(files: MachineFiles, { target, source, readOnly }: RootMount): boolean {
  const isSame = (path: string, original: string): boolean =>
    files.realTarget(path) === original &&
    (!lookAt(original)?.isDirectory() ||
      readdirSync(original).every((name) => isSame(join(path, name), join(original, name))));
  return readOnly || isSame(target, source!);
}
