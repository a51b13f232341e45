import { join } from 'node:path';
import { type DiskEvent, type DiskObservers, notify } from '../../../core/faults/storage/disk-event.ts';
import { drawFileSystem } from '../../node/machine/drawn-disk.ts';
import { traceEventOf } from '../disk/disk-trace.ts';
import { sharedMappings } from '../disk/mappings.ts';
import { VolatileFiles } from '../disk/volatile-files.ts';
import type { MachineFiles } from './files/machine-files.ts';
import type { MachineOptions, SimulationContext } from './machine-options.ts';
import type { LinuxProcess } from './process.ts';

/** Creates the disk of a machine. */
export function diskOf(
  sim: SimulationContext,
  options: MachineOptions,
  files: MachineFiles,
  processes: () => Iterable<LinuxProcess>,
): VolatileFiles {
  const { folder, root, random, dataDirectory, host } = options;
  const seen = (real: string) => files.seen(real);
  return new VolatileFiles({
    folder: join(folder, 'node'),
    // The temporary directories of an image are part of its root.
    others: root ? [] : [join(folder, 'tmp'), join(folder, 'var/tmp')],
    data: dataDirectory && join(folder, dataDirectory),
    removed: join(folder, 'removed'),
    memory: join(folder, root ? 'memory' : 'dev/shm'),
    fileSystem: host?.kind ?? sim.fileSystem ?? drawFileSystem(random),
    random: random.fork('disk'),
    observers: observersOf(sim, options),
    now: () => sim.now,
    seen,
    links: files.links,
    shown: (real) => host?.shown(seen(real)) ?? seen(real),
    mappedInodes() {
      const threads = [...processes()].flatMap(({ threads }) => [...threads].slice(0, 1));
      return new Set(threads.flatMap(({ tracee }) => sharedMappings(tracee.tid).map(({ inode }) => inode)));
    },
    onPowerLoss: () => files.lostPower(),
    onRemoval(removed) {
      const restoreOwner = files.owners?.save(removed);
      const attributes = files.attributes.of(removed);
      return (restored, path) => {
        restoreOwner?.(restored);
        if (attributes !== undefined) files.attributes.attach(path, restored, attributes);
      };
    },
  });
}

/** Returns the disk's observers: the host's observers and, if the run records a trace, a function that adds disk events to it. */
function observersOf(
  { tracer }: SimulationContext,
  { name, host }: MachineOptions,
): DiskObservers | undefined {
  if (!tracer) return host?.observers;
  const record = (event: DiskEvent): void => {
    const traced = traceEventOf(event);
    if (traced !== null) tracer.record({ ...traced, node: name });
    if (host !== undefined) notify(host.observers, () => event);
  };
  return new Set([record]);
}
