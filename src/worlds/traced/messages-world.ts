import { join } from 'node:path';
import { RESTART } from '../../../histories/fault-events.ts';
import { StartError, UnsupportedStartError } from '../../core/errors/start-error.ts';
import type { FileSystemKind } from '../../core/faults/durability.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { isNetworkFault } from '../../core/faults/other-links.ts';
import { assertFaultSupported, checkFaultSupport } from '../../core/faults/worlds.ts';
import type { Halt } from '../../core/world/halt.ts';
import type { HappeningListener } from '../../core/world/happening.ts';
import type { MessageDeployment } from '../../core/world/message-deployment.ts';
import { formatDuration, MILLISECOND } from '../../core/world/nanos.ts';
import type { NodeLocation } from '../../core/world/process-deployment.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { ServerListener, World } from '../../core/world/world.ts';
import { searchPath } from '../local/programs/search-path.ts';
import { DEFAULT_START_DATE } from '../node/machine/host.ts';
import { createLan } from '../node/machine/lan-in.ts';
import { scheduleHalt } from '../sim/moments/halt.ts';
import { Simulation } from '../sim/simulation.ts';
import { worldOf } from '../sim/world.ts';
import { Journal } from '../stdio/journal.ts';
import { MessageNetwork } from '../stdio/message-network.ts';
import { MessageRouter } from '../stdio/message-router.ts';
import { NodeInitializer } from '../stdio/node-initializer.ts';
import { runStateOf } from './kernel/run-state.ts';
import { MessageNode } from './message-node.ts';
import { newRunFolder, removeRunFolder } from './run-folder.ts';
import type { Scheduling } from './schedule/scheduling.ts';
import { pinToCore } from './trace/core.ts';

export interface MessagesOptions {
  readonly deployment: MessageDeployment;
  /** The variables of the shell that the nodes see. */
  readonly variables: Readonly<Record<string, string>>;
  readonly nodes: readonly NodeId[];
  readonly random: RandomStream;
  readonly fileSystem?: FileSystemKind | undefined;
  /** Whether a message's delay and loss depend only on its link and time, and not on earlier messages. */
  readonly steady?: boolean | undefined;
  readonly scheduling?: Scheduling;
  readonly onHappening?: HappeningListener | undefined;
  readonly halt?: Halt | undefined;
  /** The directory for the nodes' logs, or null to discard them. */
  readonly folder: string | null;
}

/** The interval at which to check whether all nodes have answered their initial messages, such as Maelstrom's `init`. */
const POLL_INTERVAL = 10 * MILLISECOND;

/** The world of traced programs that communicate over stdin and stdout. It runs in virtual time, and the seed determines everything. */
export function virtualMessagesWorld(options: MessagesOptions): World {
  const { deployment, random, fileSystem, steady = false, onHappening } = options;
  const folder = newRunFolder();
  const unpinCpu = pinToCore();
  const sim = new Simulation({ random, steady, fileSystem, ...(onHappening && { onHappening }) });
  const { inputs, counts: limits } = runStateOf(sim);
  inputs.entry = process.cwd();
  inputs.searchPath = searchPath();
  if (process.env.HOME) inputs.paths.add('home', process.env.HOME);
  scheduleHalt({ sim }, options.halt);
  const locations = options.nodes.map((id, i): NodeLocation => {
    return { id, number: i + 1, address: '127.0.0.1', data: '/node/data', home: '/node/home' };
  });
  const lan = createLan(sim);
  let serverListener: ServerListener | undefined;
  const nodes = new Map(
    locations.map((location) => {
      const node = new MessageNode({
        sim,
        location,
        locations,
        deployment,
        variables: options.variables,
        date: DEFAULT_START_DATE,
        folder: join(folder, location.id),
        scheduling: options.scheduling ?? {},
        network: lan.join(location.id, sim.join(location.id)),
        logs: options.folder === null ? null : join(options.folder, 'logs', location.id),
        onStart: () => {
          serverListener?.onStart(location.id);
          greeter.greet(location);
        },
        onLine: (line) => post.take(location.id, line),
        onEnd: () => post.hangUp(location.id),
      });
      return [location.id, node];
    }),
  );
  let fail: (error: Error) => void = () => {};
  const failure = new Promise<never>((_, reject) => {
    fail = (error) => sim.wakeAt(sim.now, () => reject(error));
  });
  failure.catch(() => {});
  const network = new MessageNetwork({
    nodes: options.nodes,
    delay: deployment.delay,
    random: random.fork('network'),
    now: () => sim.now,
    after: (delay, wake) => {
      const alarm = sim.at(sim.now + delay, wake);
      return () => {
        alarm.wake = null;
      };
    },
  });
  const journal =
    options.folder !== null && deployment.journal ? new Journal(options.folder, () => sim.now) : undefined;
  const post: MessageRouter = new MessageRouter({
    nodes: options.nodes,
    services: deployment.services,
    random,
    network,
    receivers: {
      write: (node, line) => nodes.get(node)!.write(line),
      alive: (node) => nodes.get(node)!.alive,
      backlog: () => ({ running: 0, all: 0 }),
      lastLines: (node) => nodes.get(node)!.lastLines(),
    },
    now: () => sim.now,
    deliver: (action) => void sim.wakeAt(sim.now, action),
    journal: journal?.add,
    fail: (error) => fail(error),
  });
  const greeter: NodeInitializer = new NodeInitializer(post.client(), deployment, locations);
  const world = worldOf(sim, {
    nodes: options.nodes,
    client: () => deployment.newClient(post.client()),
  });
  /**
   * Waits until all nodes that are not gone have answered their initial messages. Returns an error message for each node that times
   * out.
   */
  const awaitGreetings = async (): Promise<string[]> => {
    const deadline = sim.now + deployment.startsWithin;
    for (;;) {
      const unanswered = locations.filter(
        ({ id }) => !nodes.get(id)!.gone && greeter.waitsFor(id) !== undefined,
      );
      if (unanswered.length === 0) return [];
      if (sim.now >= deadline)
        return unanswered.map(({ id }) => `${id} has not answered "${greeter.waitsFor(id)}"`);
      await new Promise<void>((resolve) => void sim.wakeAt(sim.now + POLL_INTERVAL, resolve));
    }
  };
  return {
    ...world,
    kind: 'virtual',
    watchServers(listener) {
      serverListener = listener;
    },
    can(fault) {
      const can = world.can(fault);
      return can === true && fault.startsWith('network/') ? checkFaultSupport('stdio', fault) : can;
    },
    async inject(fault) {
      if (!isNetworkFault(fault)) return world.inject(fault);
      assertFaultSupported('stdio', fault);
      return network.inject(fault);
    },
    async healAll() {
      network.healAll();
      const dead = [...nodes].filter(([, { alive, gone }]) => !alive && !gone);
      await world.healAll();
      for (const [node] of dead) sim.observer({ f: RESTART, node, value: null });
      for (const why of await awaitGreetings()) sim.observer({ f: 'process/not-ready', value: why });
    },
    async start() {
      await world.start();
      const unanswered = await awaitGreetings();
      if (unanswered.length === 0) return;
      const within = formatDuration(deployment.startsWithin);
      const message = `the nodes did not come up within ${within}: ${unanswered.join('; ')}`;
      const isUnsupported = [...nodes.values()].some((node) => node.diedOfUnsupported);
      throw isUnsupported ? new UnsupportedStartError(message) : new StartError(message);
    },
    run: (body) => world.run(() => Promise.race([body(), failure])),
    async stop() {
      try {
        const { counts } = await world.stop();
        return {
          counts: { ...counts, ...limits, messages: network.sent, lost: network.lost },
          files: inputs.hashes(),
        };
      } finally {
        for (const node of nodes.values()) node.close();
        journal?.flush();
        unpinCpu();
        removeRunFolder(folder);
      }
    },
  };
}
