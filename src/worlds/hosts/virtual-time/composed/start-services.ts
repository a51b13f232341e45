import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Excuse, excuseFields } from '../../../../../histories/excuses.ts';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { StartError } from '../../../../core/errors/start-error.ts';
import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Recording } from '../../../../core/function-test/run/recording.ts';
import type { Signals } from '../../../../core/function-test/templates/signals.ts';
import { judgeExit } from '../../../../core/ledger/exit-judge.ts';
import { pathForDisplay } from '../../../../core/text/place.ts';
import type { PermittedEnd } from '../../../../core/world/process-deployment.ts';
import type { SuiteContent } from '../../../../core/world/test-commands.ts';
import type { PlannedService } from '../../../compose/host/plan.ts';
import { sharedVolumes } from '../../../compose/host/storage.ts';
import type { ComposeProject } from '../../../compose/project.ts';
import { type Stack, startInOrder, withNotes } from '../../../compose/stack.ts';
import type { Host } from '../../../node/machine/host.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import type { Lan } from '../../../sim/sockets/lan.ts';
import { tryLstat } from '../../../traced/disk/real-files.ts';
import type { MachineFiles } from '../../../traced/kernel/files/machine-files.ts';
import { newRunFolder, removeRunFolder } from '../../../traced/run-folder.ts';
import type { OutputChunk, TracedHost } from '../../../traced/traced-host.ts';
import type { ProgramStates } from '../program-states.ts';
import type { TracedLauncher } from '../traced/traced-launcher.ts';
import { runHooks } from './hooks.ts';
import { rootOf } from './machine-root.ts';
import { namesOf } from './names.ts';
import { readyOnceSetUp } from './readiness.ts';
import { programOf, type ServiceContainer } from './service-program.ts';
import { volumesAfterStart } from './volumes-after-start.ts';

const RESTART_POLICY: Excuse = { kind: 'restart-policy', text: 'its restart policy starts it again' };

/** The parts of a run that are needed to start services. */
export interface RunOfServices {
  readonly sim: Simulation;
  readonly hosts: { readonly names: readonly NodeId[]; add(name: NodeId): Host };
  readonly lan: Lan;
  /** Start date of the run, in ms since the epoch. */
  readonly date: number;
  readonly states: ProgramStates;
  readonly recording: Recording;
  readonly launcher: TracedLauncher;
  /** The test's `mayEnd` option. */
  readonly mayEnd: readonly PermittedEnd[] | undefined;
  readonly signals: Signals;
}

interface NewContainer extends ServiceContainer {
  readonly host: TracedHost;
  /** The output of the program's first start, which happened before this run. */
  readonly output: readonly OutputChunk[];
}

/**
 * Starts a stack's services in dependency order. Each runs on a machine of its own name, or on the machine whose
 * network it shares. Resolves with the machines' names once all services are ready.
 */
export async function startServices(
  { sim, hosts, lan, date, states, recording, launcher, mayEnd, signals }: RunOfServices,
  { project, services, notes, suite }: Stack & { readonly suite?: SuiteContent },
): Promise<readonly NodeId[]> {
  for (const value of notes) recording.observe({ f: 'note', value });
  const names = project.services.filter(({ name, host }) => name === host).map(({ name }) => name);
  assignAddresses(project, lan);
  const hasAddresses = project.services.some(({ addresses }) => addresses.length > 0);
  const usedName = names.find((name) => hosts.add(name).isUsed);
  if (usedName !== undefined)
    throw new StartError(`${usedName} can't become a service any more: something has run there`);
  const serviceHosts = new Map(names.map((name): [string, Host] => [name, hosts.add(name)]));
  const addressOf = (name: string) => serviceHosts.get(name)!.network.address;
  const addressesOf = (name: string) => [addressOf(name), ...serviceHosts.get(name)!.network.aliases];
  const nameMappings = namesOf(services);
  for (const [name, meaning] of nameMappings) lan.names.define(name, meaning);
  const folder = outside(newRunFolder);
  const shared = sharedVolumes(project.services);
  const containers = new Map<string, NewContainer>();
  // A service that owns a host comes before the services that share its network, because they depend on it.
  for (const [name, planned] of services) {
    const { container, unreachableHosts, published } = planned;
    const image = outside(() =>
      rootOf(container, {
        folder: join(folder, name),
        sharedVolume: (volume) => (shared.has(volume) ? join(folder, 'volumes', volume) : undefined),
      }),
    );
    const { environment: env, user, workingDir } = container;
    const surroundings = { env, user, folder: workingDir };
    const ownHost = serviceHosts.get(name);
    if (ownHost !== undefined) {
      ownHost.network.apart = new Set(unreachableHosts.flatMap(addressesOf));
      ownHost.network.published = new Map(
        published.map(({ port, host, target }) => [port, { address: addressOf(host), port: target }]),
      );
    }
    const isAlone = project.services.every(
      (other) => other.name === name || other.host !== container.service.host,
    );
    // The isolated network of a first start lacks the project's addresses.
    const { root, output } =
      isAlone && !hasAddresses
        ? outside(() =>
            volumesAfterStart({
              name,
              planned,
              root: image,
              surroundings,
              names: nameMappings,
              machines: hosts.names,
              date,
            }),
          )
        : { root: image, output: [] };
    const host = ownHost
      ? outside(() => launcher.makeContainer(ownHost, root, surroundings))
      : containers.get(container.service.host)!.host;
    const machine = ownHost ? host.linux : outside(() => host.addContainer(name, root));
    outside(() => makeFolder(workingDir, machine.files));
    containers.set(name, { host, machine, root, surroundings, output });
  }
  [...containers.values()][0]!.machine.files.atEnd.push(() => removeRunFolder(folder));
  const readyServices = new Map<string, Promise<void>>();
  const start = async (name: string) => {
    const planned = services.get(name)!;
    const container = containers.get(name)!;
    const program = programOf(planned, container, ({ code, error, log }) =>
      recording.observe({
        f: 'process/exit',
        node: planned.container.service.host,
        error,
        value: {
          process: name,
          code,
          log,
          ...excuseFields(judgeExit({ code, error, log }, { permitted: mayEnd, others: [RESTART_POLICY] })),
        },
      }),
    );
    if (typeof program === 'string') throw new StartError(program);
    // A suite declares when it is ready. Waiting any longer would let its workload run without faults.
    const isNeeded = planned.isJob || planned.isAwaited;
    const ready = suite === undefined || isNeeded ? program.ready : readyOnceSetUp(program.ready, signals);
    const isReady = new Promise<void>((resolve, reject) => {
      // The callback runs during a machine's event, which must not settle the simulator's promises, so settle in a separate event.
      states.awaitReady(container.host.run({ ...program, ready }, container.output), (error) =>
        sim.wakeAt(sim.now, () => (error === null ? resolve() : reject(new StartError(error)))),
      );
      states.addServer(planned.container.service.host, imageOf(planned));
    });
    isReady.catch(() => {});
    readyServices.set(name, isReady);
    await runHooks(planned, container, sim);
  };
  const allReady = async () => {
    await startInOrder(project, start, (name) => readyServices.get(name)!);
    await Promise.all(readyServices.values());
  };
  await withNotes(project, allReady());
  // Services often do not sync what they write at their first start. Make it durable, so that power losses test what
  // they do afterwards.
  for (const { machine } of containers.values()) machine.disk.syncAll();
  return names;
}

/** Throws a `StartError` if a host of the test already has the address of a service. */
function assignAddresses({ services }: ComposeProject, lan: Lan): void {
  for (const { name, addresses } of services) {
    const taken = addresses.find((address) => (lan.at(address)?.name ?? name) !== name);
    if (taken !== undefined)
      throw new StartError(
        `${name} cannot get the address ${taken}, because the host ${lan.at(taken)!.name} has it; call compose(...) first, or choose another address`,
      );
    if (addresses.length > 0) lan.assign(name, addresses);
  }
}

function imageOf({ container: { service } }: PlannedService): string {
  return service.image ?? `built from ${pathForDisplay(service.build!.context)}`;
}

/** Creates a directory that the image lacks, as Docker does for a service's working directory. */
function makeFolder(path: string, files: MachineFiles): void {
  if (tryLstat(files.realTarget(path)) !== null) return;
  makeFolder(dirname(path), files);
  files.change(path, 'made');
  mkdirSync(files.real(path));
}
