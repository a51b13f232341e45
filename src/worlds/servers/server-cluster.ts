import { setTimeout as sleep } from 'node:timers/promises';
import { crashSignalOf } from '../../../histories/excuses.ts';
import { MODULE_ERROR } from '../../core/errors/module-error.ts';
import { StartError } from '../../core/errors/start-error.ts';
import { thrownBy } from '../../core/errors/thrown.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { callHook, hookThrew } from '../../core/world/hooks.ts';
import { formatDuration } from '../../core/world/nanos.ts';
import type {
  Cluster,
  MemberOperator,
  NodeLocation,
  ProcessDeployment,
  ServerProcess,
  StartOptions,
} from '../../core/world/process-deployment.ts';
import { startRoles } from '../../core/world/start-roles.ts';
import { inSameGroup } from '../../core/world/topology.ts';
import { awaitHook } from './await-hook.ts';
import { launchedIn, NodeVersions } from './node-versions.ts';
import { CommandError, type ServerProcesses, withRefusals } from './server-processes.ts';
import { exitText, refusalsText, type UnexpectedExit } from './unexpected-exit.ts';

/** Interval between readiness checks, and the timeout of each. */
const POLL_INTERVAL_MS = 50;
const CHECK_TIMEOUT_MS = 2_000;

/** The shortest time that `bootstrap` and `recover` may take. */
const MIN_HOOK_TIME_MS = 1_800_000;

/** The start of the description of a failed check. */
const GAVE = 'ready() last gave ';

/** The parts of a deployment that a cluster needs. */
export type ClusterDeployment = Pick<
  ProcessDeployment,
  'processes' | 'ready' | 'startsWithin' | 'bootstrap' | 'recover' | 'leads' | 'roles'
>;

/** A node, with its location and its processes. */
export interface ServerNode<Processes extends ServerProcesses = ServerProcesses> {
  readonly location: NodeLocation;
  readonly processes: Processes;
  /** The node's latest unexpected exit since its last start. */
  exit: UnexpectedExit | null;
  /** Whether the node was killed permanently. */
  gone: boolean;
}

/** The state of a node that is not a full member. A `leaving` node may already have been removed, and a `joining` node has started. */
export type Departure = 'leaving' | 'left' | 'joining';

/** A deadline. */
export interface TimeLimit {
  readonly isOver: boolean;
}

/**
 * Creates a deadline `time` ms from now. If the servers run in virtual time, this code does too, so the deadline is
 * also virtual.
 */
function deadlineAfter(time: number): TimeLimit {
  const end = Date.now() + time;
  return {
    get isOver() {
      return Date.now() > end;
    },
  };
}

/** The servers of a run, started and polled as their deployment specifies. */
export class ServerCluster<Processes extends ServerProcesses = ServerProcesses> implements Cluster {
  readonly nodes: readonly NodeLocation[];
  /** Called when a node's old processes are gone, and its new ones are about to start. */
  beforeStart: ((node: NodeId) => void) | undefined;
  /** Set during healing, to report every start of a node. */
  reportStart: ((node: NodeId) => void) | undefined;
  /** Shuts nodes down by the deployment's `StopRules`. Absent if the run does not judge shutdowns. */
  stopTogether: ((nodes: readonly NodeId[]) => Promise<void>) | undefined;
  /** The nodes that are not full members. A node that has left is not started. */
  readonly departures = new Map<NodeId, Departure>();
  /** The nodes that an unanswered request may still remove, even after they have joined again. */
  readonly lateRemovals = new Set<NodeId>();
  /** The nodes whose change was unfinished when healing ended. */
  readonly abandoned = new Set<NodeId>();
  /** The node whose removal was requested only once. It may or may not be a member, so it need never become ready. */
  retired: NodeId | undefined;
  /** Whether all faults have healed. */
  isRecovering = false;
  readonly versions: NodeVersions;
  /** The nodes that a procedure has stopped. Nothing else starts them. */
  readonly held = new Set<NodeId>();
  /** See `StartOptions.mode`. */
  readonly modes = new Map<NodeId, string | undefined>();
  /** The nodes whose graceful shutdown is being awaited, oldest first. */
  readonly signalled = new Set<NodeId>();
  /** Creates a deadline from a duration in ms. */
  readonly limit: (time: number) => TimeLimit;
  private readonly killCounts = new Map<NodeId, number>();
  private readonly servers: ReadonlyMap<NodeId, ServerNode<Processes>>;
  private readonly deployment: ClusterDeployment;
  private readonly onStart: (node: ServerNode) => void;
  private ended = false;
  private mistake: string | undefined;
  /** A mistake in `leads`. It is null once a node has led, since a starting node may return an incomplete status. */
  private leadsMistake: string | undefined | null;

  /** `onStart` is called at each start. */
  constructor(
    servers: readonly ServerNode<Processes>[],
    deployment: ClusterDeployment,
    onStart: (node: ServerNode) => void,
    limit: (time: number) => TimeLimit = deadlineAfter,
  ) {
    this.nodes = servers.map(({ location }) => location);
    this.servers = new Map(servers.map((server) => [server.location.id, server]));
    this.deployment = deployment;
    this.onStart = onStart;
    this.limit = limit;
    this.versions = new NodeVersions(
      this.nodes.filter(({ role }) => !(role && deployment.roles?.[role]?.dependency)),
    );
  }

  node(id: NodeId): ServerNode<Processes> {
    const server = this.servers.get(id);
    if (server === undefined) throw new Error(`no node "${id}"; there are ${[...this.servers.keys()]}`);
    return server;
  }

  all(): ServerNode<Processes>[] {
    return [...this.servers.values()];
  }

  /** Nodes that have not left. */
  get members(): readonly NodeLocation[] {
    return this.nodes.filter(({ id }) => this.departures.get(id) !== 'left');
  }

  /** The nodes of a node's group, including those that have left. */
  groupOf(id: NodeId): NodeId[] {
    return this.nodes.filter((other) => inSameGroup(other, this.node(id).location)).map((other) => other.id);
  }

  get hasEnded(): boolean {
    return this.ended;
  }

  /** The first mistake in a hook of the module. It would otherwise look like a failure of the servers. */
  get hookError(): string | undefined {
    return this.mistake ?? this.leadsMistake ?? undefined;
  }

  /** The time in ms for a hook that may start every node twice, one after another. */
  private get hookTime(): number {
    return Math.max(MIN_HOOK_TIME_MS, (2 * (this.nodes.length + 1) * this.deployment.startsWithin) / 1e6);
  }

  /** Prevents any further starts. */
  end(): void {
    this.ended = true;
  }

  running(id: NodeId): boolean {
    return this.node(id).processes.alive;
  }

  /** Whether some of the node's servers are still running after their stop signal. */
  isStopping(id: NodeId): boolean {
    return this.signalled.has(id) && this.node(id).processes.isStopping === true;
  }

  async start(id: NodeId, options: StartOptions = { bootstrap: false }): Promise<void> {
    const server = this.node(id);
    if (server.processes.alive || this.isStopping(id) || this.departures.get(id) === 'left') return;
    if (this.held.has(id)) return;
    // Leftover processes would get in the way of the new ones.
    await server.processes.kill();
    if (this.ended) throw new Error('the run has ended');
    // A procedure may have taken over meanwhile.
    if (this.held.has(id)) return;
    server.exit = null;
    // A module in JavaScript may pass a number, such as a port.
    const stringifyArgs = ({ command: [program, ...args], ...rest }: ServerProcess): ServerProcess => ({
      ...rest,
      command: [program, ...args.map(String)],
    });
    this.beforeStart?.(id);
    server.processes.start(this.processesOf(server.location, options).map(stringifyArgs));
    this.onStart(server);
    this.reportStart?.(id);
    this.versions.noteStart(id);
  }

  private processesOf(location: NodeLocation, given: StartOptions): readonly ServerProcess[] {
    const mode = this.modes.get(location.id);
    const options = mode === undefined ? given : { ...given, mode };
    const version = this.versions.of(location.id);
    const upgradedTo = version?.directory;
    const start = upgradedTo === undefined ? options : { ...options, upgradedTo };
    try {
      const processes = callHook('processes', () => this.deployment.processes(location, this.members, start));
      return upgradedTo === undefined ? processes : processes.map((process) => launchedIn(version, process));
    } catch (error) {
      this.mistake ??= (error as Error).message;
      throw error;
    }
  }

  /** Records that a fault kills the node, so that neither the supervisor nor a graceful restart starts it again. */
  noteKill(id: NodeId): void {
    this.node(id).exit = null;
    if (this.signalled.has(id)) this.versions.clean.delete(id);
    this.killCounts.set(id, this.killsOf(id) + 1);
  }

  /** Returns how many times a fault has killed the node. */
  killsOf(id: NodeId): number {
    return this.killCounts.get(id) ?? 0;
  }

  /** Kills the node's processes, without a restart by the supervisor. Returns whether they were running. */
  kill(id: NodeId): Promise<boolean> {
    this.noteKill(id);
    return this.node(id).processes.kill();
  }

  /** Creates the deadline for a node that starts now, extended by `extra` ms. */
  startLimit(extra = 0): TimeLimit {
    return this.limit(this.deployment.startsWithin / 1e6 + extra);
  }

  async ready(id: NodeId): Promise<void> {
    const server = this.node(id);
    const limit = this.startLimit();
    while (id !== this.retired) {
      const failure = await this.probe(id);
      // After an exit, a successful check may have reached a different process.
      if (failure === undefined && server.exit === null) return;
      if (server.gone) throw new StartError(`${id} is gone for ever`);
      // A node that left is started again once it has joined.
      if (server.exit !== null && !this.departures.has(id))
        throw new StartError(`${id}: ${describeExit(server.exit, ' before it was ready')}`);
      if (limit.isOver) throw new StartError(this.notReady(server, failure ?? 'true'));
      await sleep(POLL_INTERVAL_MS);
    }
  }

  /** Runs a node's readiness check once. Returns a description of its failure, or undefined if it succeeded. */
  probe(id: NodeId): Promise<string | undefined> {
    const result = this.failureOf(() => this.deployment.ready(this.node(id).location, this));
    void result.then((failure) => failure === undefined && this.versions.served.add(id));
    return result;
  }

  /** Returns the nodes whose readiness check currently passes. */
  async serving(): Promise<readonly NodeId[]> {
    const { nodes, deployment } = this;
    const failures = await Promise.all(
      nodes.map((location) => this.failureOf(() => deployment.ready(location, this))),
    );
    return nodes.flatMap(({ id }, i) => (failures[i] === undefined ? [id] : []));
  }

  async stop(id: NodeId): Promise<void> {
    // The supervisor must not restart a server that ended by itself shortly before.
    this.node(id).exit = null;
    await this.node(id).processes.stop();
  }

  run(id: NodeId, command: readonly [string, ...string[]], options = {}): Promise<string> {
    const version = this.versions.areLocated ? this.versions.of(id) : undefined;
    const { command: actual, ...rest } = launchedIn(version, { ...options, command });
    return this.node(id).processes.run(actual, rest);
  }

  /** Starts the empty cluster. Throws a `StartError` if the servers do not become ready. */
  async bootstrap(): Promise<void> {
    try {
      if (this.deployment.bootstrap === undefined) await startRoles(this);
      else await awaitHook('bootstrap', this.hookTime, this.deployment.bootstrap(this));
    } catch (error) {
      if (this.ended || error instanceof UsageError) throw error;
      // Only traced processes have a list of refused calls.
      const hasStacks = this.all().some(({ exit }) => exit?.refused && crashSignalOf(exit) !== undefined);
      const hint = hasStacks
        ? '\n  to see where it received the signal, add --stacks to the replay command'
        : '';
      throw new StartError(`the servers did not come up: ${this.explainBootstrapFailure(error)}${hint}`, {
        cause: error,
      });
    }
  }

  /** Restarts dead nodes and waits for the operator and all members. Returns the nodes that do not become ready, with the reasons. */
  async recover(operator?: MemberOperator): Promise<ReadonlyMap<NodeId, string>> {
    this.isRecovering = true;
    const notReady = new Map<NodeId, string>();
    // A stuck procedure has left an erased node down, which ends the run.
    if (this.held.size > 0) return notReady;
    const remaining = this.all().filter(({ gone }) => !gone);
    if (this.deployment.recover !== undefined)
      await this.callRecover().catch((error: unknown) => notReady.set('', messageOf(error)));
    else for (const { location } of remaining) await this.start(location.id);
    if (operator?.finish !== undefined) {
      await operator.finish();
      for (const id of this.departures.keys()) this.abandoned.add(id);
    }
    const members = remaining.filter(({ location }) => !this.abandoned.has(location.id));
    await Promise.all(
      members.map(({ location }) =>
        this.ready(location.id).catch((error: unknown) => notReady.set(location.id, messageOf(error))),
      ),
    );
    return notReady;
  }

  private async callRecover(): Promise<void> {
    try {
      await awaitHook('recover', this.hookTime, this.deployment.recover!(this));
    } catch (error) {
      if (error instanceof UsageError) this.mistake ??= error.message;
      else if (MODULE_ERROR.test(messageOf(error))) this.mistake ??= hookThrew('recover', error);
      throw error;
    }
  }

  /** See `ServerHealth.restart`. */
  async restart(id: NodeId): Promise<void> {
    if (this.node(id).gone || this.departures.get(id) === 'left') return;
    try {
      await this.kill(id);
      await (this.deployment.recover === undefined ? this.start(id) : this.callRecover());
      await this.ready(id);
    } catch {
      // The caller finds out by its own requests whether the node serves.
    }
  }

  /** Returns the members that currently claim to be the leader. With `only`, no other node is asked. */
  async leaders(only?: NodeId): Promise<NodeId[]> {
    const { leads, roles } = this.deployment;
    if (leads === undefined) return [];
    const running = this.members
      .filter(({ id, role }) => id === (only ?? id) && (role === undefined || roles![role]!.leader))
      .map(({ id }) => this.node(id))
      .filter(({ processes }) => processes.alive && !processes.paused);
    const failures = await Promise.all(running.map(({ location }) => this.failureOf(() => leads(location))));
    const mistake = failures
      .map((text = '') => text.replace(GAVE, ''))
      .find((text) => MODULE_ERROR.test(text));
    if (failures.includes(undefined)) this.leadsMistake = null;
    else if (mistake !== undefined && this.leadsMistake !== null)
      this.leadsMistake = `the module's leads() never returned true, and threw ${mistake}`;
    return running.filter((_, i) => failures[i] === undefined).map(({ location }) => location.id);
  }

  /** Runs a check with a timeout. Returns a description of its result, or undefined if it succeeded. */
  private async failureOf(check: () => Promise<boolean>): Promise<string | undefined> {
    try {
      const answer = await Promise.race([check(), sleep(CHECK_TIMEOUT_MS, null, { ref: false })]);
      if (answer === null) return `${GAVE}nothing within ${CHECK_TIMEOUT_MS / 1e3} s`;
      return answer ? undefined : `${GAVE}${answer}`;
    } catch (error) {
      return error instanceof StartError ? error.message : `${GAVE}${messageOf(error)}`;
    }
  }

  /**
   * Explains a failed bootstrap. It adds the exits of servers, which are more informative than the step that failed.
   */
  private explainBootstrapFailure(error: unknown): string {
    if (error instanceof StartError) return error.message;
    const exits = this.all().flatMap(({ location, exit }) =>
      exit === null ? [] : [`${location.id}: ${describeExit(exit)}`],
    );
    const refusals = this.all().flatMap(({ location, processes: { refused } }) =>
      refused && !messageOf(error).includes(refused)
        ? [`on ${location.id}, Momus had refused ${refused}`]
        : [],
    );
    return [messageOf(error), ...exits, ...refusals].join('; ');
  }

  private notReady({ location, processes }: ServerNode<Processes>, result: string): string {
    const names = this.deployment
      .processes(location, this.nodes, { bootstrap: false })
      .map(({ name }) => name);
    const logs = names.flatMap((name) => processes.lastLines(name).map((line) => `\n  ${name}: ${line}`));
    const within = formatDuration(this.deployment.startsWithin);
    const printed = logs.length === 0 ? ', and its log is empty' : `, and its log ends${logs.join('')}`;
    const node = result.includes(withRefusals(location.id, processes))
      ? location.id
      : withRefusals(location.id, processes);
    return `${node} was not ready within ${within}: ${result}${printed}`;
  }
}

/** Formats an exit as `etcd ended with code 1: ...`, followed by the relevant log lines without stack frames. */
export function describeExit({ process, error, log, refused, ...end }: UnexpectedExit, when = ''): string {
  const lines = log
    .filter((line) => !error.includes(line) && !line.includes(error) && !/^\s+at /.test(line))
    .map((line) => `\n  ${line}`);
  const ran = end.code !== null || end.signal !== null;
  return `${process} ${exitText(end)}${ran ? when : ''}: ${error}${refusalsText(error, refused)}${lines.join('')}`;
}

/** Returns an error's message, with its causes and its position in the user's source. */
function messageOf(error: unknown): string {
  if (error instanceof StartError || error instanceof CommandError) return error.message;
  const { error: what, at } = thrownBy(error);
  return at === undefined ? what : `${what} at ${at}`;
}
