import type { Nanos } from '../../../../core/world/nanos.ts';
import type { Semantics } from '../../../../core/world/semantics.ts';
import { AwaitedPorts } from '../../../compose/host/awaited-ports.ts';
import { START_TIMEOUT } from '../../../compose/stack.ts';
import { limitsBy } from '../../../traced/kernel/resource-limits.ts';
import { eagerSchedule } from './health-check.ts';
import { rootOf } from './machine-root.ts';
import { firstStartLimits, readinessOf, type Waiting } from './readiness.ts';

const CURRENT = { rootOf, readinessOf, firstStartLimits };

type ContainerSetup = typeof CURRENT;

/** Returns the functions that set up a service's container under these semantics. */
export function containersFor({ plainContainerRoot, fixedReadiness }: Semantics): ContainerSetup {
  return { ...CURRENT, ...(plainContainerRoot && PLAIN_ROOT), ...(fixedReadiness && FIXED_READINESS) };
}

/** Waits for every listed port, however long that takes. */
class AllPorts extends AwaitedPorts {
  override readonly timeouts: readonly Nanos[] = [];

  override missing(isOpen: (port: number) => boolean): number | undefined {
    return super.missing(isOpen, 0);
  }
}

const FIXED_WAITING: Waiting = {
  readyWithin: () => START_TIMEOUT,
  firstSchedule: () => eagerSchedule,
  AwaitedPorts: AllPorts,
};

const PLAIN_ROOT: Pick<ContainerSetup, 'rootOf'> = {
  // A mount shows whatever is at its mount point, a tmpfs is always writable, and the limit of open files is not emulated.
  rootOf(container, options) {
    const root = rootOf(container, options);
    const mounts = root.mounts.map(({ content: _content, ownership: _ownership, ...mount }) =>
      mount.kind === 'memory' ? { ...mount, readOnly: false } : mount,
    );
    return { ...root, mounts, limits: limitsBy(container.service.ulimits) };
  },
};

const FIXED_READINESS: Omit<ContainerSetup, 'rootOf'> = {
  // An unhealthy dependency does not fail the start.
  readinessOf: (planned, run, semantics) =>
    readinessOf({ ...planned, isAwaited: false }, run, semantics, FIXED_WAITING),
  firstStartLimits: () => ({}),
};
