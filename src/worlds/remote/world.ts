import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Fault, FaultKind, NodeId } from '../../core/faults/fault.ts';
import { healBy } from '../../core/faults/healing.ts';
import {
  FIXED_MEMBERS,
  isCarriedOut,
  notCarriedOut,
  POWERED,
  refuseForeign,
} from '../../core/faults/worlds.ts';
import { removeTree } from '../../core/runtime/remove.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { World } from '../../core/world/world.ts';
import { performOnProcesses } from '../servers/process-faults.ts';
import { aborted, RealTimers } from '../servers/real-time.ts';
import { findPrograms } from './machine-programs.ts';
import { remoteAt } from './reach/addresses.ts';
import { RemoteHosts } from './remote-hosts.ts';
import { newRemoteRun } from './remote-run.ts';
import { ServersRun } from './servers-run.ts';

export interface RemoteOptions {
  readonly deployment: ProcessDeployment;
  readonly nodes: readonly NodeId[];
  /** Addresses of the hosts, one for each node. */
  readonly hosts: readonly string[];
  readonly random: RandomStream;
  /** Folder for logs; null: none is kept. */
  readonly folder: string | null;
  /** When an operation is given up by the controller. */
  readonly timeout: Nanos;
  /** Ends the run before its time. */
  readonly signal?: AbortSignal | undefined;
}

/** Servers that Momus starts on machines that the user has. Throws a `UsageError` when one can't be reached or lacks a program. */
export async function remoteWorld(options: RemoteOptions): Promise<World> {
  const { deployment, nodes, random, timeout, signal } = options;
  const remotes = nodes.map((id, i) => [id, remoteAt(options.hosts[i] ?? '')] as const);
  for (const [id, { url, isMachine }] of remotes)
    if (isMachine !== true)
      throw new UsageError(`${id}: Momus starts servers on machines that it reaches by ssh, not at ${url}`);
  const hosts = await RemoteHosts.open(new Map(remotes), newRemoteRun());
  const paths = await pathsOn(hosts, nodes, deployment).catch(async (error) => {
    await hosts.close();
    throw error;
  });
  const folder = options.folder ?? mkdtempSync(join(tmpdir(), 'momus-logs-'));
  const timers = new RealTimers();
  const run = new ServersRun(hosts, deployment, paths, folder);
  return {
    kind: 'running',
    nodes,
    can: (fault) => whyNot(fault, run, deployment),
    canShape: (policy) => hosts.canShape(policy),
    now: () => run.now(),
    after: (delay, wake) => timers.after(delay, wake),
    client: (process) =>
      deployment.newClient({
        ...{ process, nodes: run.cluster.nodes, timeout },
        random: random.fork(`client/${process}`),
      }),
    primaries: () => run.leaders(),
    inject: (fault) => perform(run, fault),
    healAll: () => healAll(run),
    start: () => run.start(),
    async stop() {
      timers.close();
      const counts = await run.stop();
      if (options.folder === null) removeTree(folder);
      return { counts };
    },
    observe: (listener) => run.observe(listener),
    run: (body) => Promise.race([body(), hosts.lost, aborted(signal)]),
  };
}

/** The PATH of the servers on each host. Throws a `UsageError` where one lacks a program. */
async function pathsOn(
  hosts: RemoteHosts,
  nodes: readonly NodeId[],
  { requires }: ProcessDeployment,
): Promise<Map<NodeId, string>> {
  const found = await Promise.all(
    nodes.map(async (id) => ({ id, ...(await findPrograms(hosts.host(id).session, requires)) })),
  );
  const mistakes = found
    .filter(({ missing }) => missing.length > 0)
    .map(({ id, missing }) => {
      const [names, packages] = [missing.map((one) => one.binary), missing.map((one) => one.package)];
      return `${id}: ${hosts.host(id).remote.url} lacks ${names.join(', ')} (Debian: apt install ${packages.join(' ')}; for built-in systems: momus doctor SYSTEM --install --host ...)`;
    });
  if (mistakes.length > 0) throw new UsageError(mistakes);
  return new Map(found.map(({ id, path }) => [id, path]));
}

function whyNot(fault: FaultKind, { hosts }: ServersRun, deployment: ProcessDeployment): true | string {
  if (fault === 'disk/lose-unsynced') return POWERED;
  if (fault.startsWith('members/'))
    return (deployment.members ?? deployment.operator) !== undefined || FIXED_MEMBERS;
  const can = isCarriedOut('running', fault);
  return can === true ? hosts.can(fault) : can;
}

async function perform(run: ServersRun, fault: Fault): Promise<unknown> {
  refuseForeign('running', fault);
  run.diskTrouble.inject(fault);
  switch (fault.kind) {
    case 'process/kill':
    case 'process/start':
    case 'process/pause':
    case 'process/resume':
      return performOnProcesses(run.cluster, fault);
    case 'members/leave':
    case 'members/join':
      if (run.operator === undefined) throw new Error(FIXED_MEMBERS);
      return run.operator.want(fault.node, fault.kind === 'members/join');
    case 'disk/enospc':
    case 'disk/heal':
      return run.hosts.inject(fault, run.cluster.node(fault.node).site.data);
    case 'network/cut':
    case 'network/heal':
    case 'network/shape':
    case 'network/unshape':
    case 'network/reset':
    case 'clock/step':
    case 'clock/drift':
    case 'clock/strobe':
    case 'clock/reset':
      return run.hosts.inject(fault);
    case 'disk/lose-unsynced':
      throw new Error(POWERED);
    default:
      return notCarriedOut(fault);
  }
}

/** Undoes every fault. A node that does not come back by itself is reported, and is no failure of the run. */
function healAll(run: ServersRun): Promise<unknown> {
  const { hosts, cluster, diskTrouble, operator } = run;
  return healBy<'running'>({
    'network/heal': () => hosts.healAll((id) => cluster.node(id).site.data),
    ...{ 'network/unshape': null, 'clock/reset': null },
    'disk/heal': () => diskTrouble.healAll(),
    async 'process/resume'() {
      for (const { processes } of cluster.all()) await processes.resume();
    },
    'members/join': () => operator?.wantAll(),
    async 'process/start'() {
      for (const [node, why] of await cluster.recover())
        run.report({ f: 'process/not-ready', node: node === '' ? undefined : node, value: why });
    },
  });
}
