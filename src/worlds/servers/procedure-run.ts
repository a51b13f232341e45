import { setTimeout as sleep } from 'node:timers/promises';
import { PROCEDURE_STEP, type ProcedureStep } from '../../../histories/maintenance-events.ts';
import { thrownBy } from '../../core/errors/thrown.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { NodeLocation, ProcedureSteps, ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { RandomStream } from '../../core/world/random.ts';
import { CURRENT, PREVIOUS } from '../../core/world/versions.ts';
import type { Observation } from '../../core/world/world.ts';
import type { ReplaceDirectory } from './data-commands.ts';
import { CATCH_UP_TIMEOUT_MS } from './laggards.ts';
import type { ServerCluster } from './server-cluster.ts';
import type { Shutdowns } from './shutdowns.ts';
import { within } from './within.ts';

const ATTEMPT_TIMEOUT_MS = 30_000;

/** The pause between attempts doubles within this range. */
const FIRST_PAUSE_MS = 100;
const MAX_PAUSE_MS = 2_000;

export interface ProcedureSetting {
  readonly cluster: ServerCluster;
  readonly shutdowns?: Shutdowns | undefined;
  readonly deployment: Pick<ProcessDeployment, 'caughtUp'>;
  readonly replaceDirectory: ReplaceDirectory;
  /** Makes a stopped node's files durable. */
  sync(node: NodeId): unknown;
  /** Reconnects a node that has lost power. Absent if a power loss leaves the node's network up. */
  powerOn?(node: NodeId): void;
  report(observation: Observation): void;
}

interface PendingStep {
  readonly node: NodeId;
  readonly step: string;
  response: string;
}

/** One execution of a procedure: its steps, their retries, and the nodes that it keeps down. */
export class ProcedureRun {
  readonly operation: string;
  readonly origin: NodeLocation;
  /** The distinct steps that have succeeded. A procedure that goes in circles adds none. */
  readonly completed = new Set<string>();
  losesWrites = false;
  /** The failed step at which the operator has given up. */
  abandonedAt: string | undefined;
  private readonly setting: ProcedureSetting;
  private readonly cluster: ServerCluster;
  private readonly random: RandomStream;
  private readonly pending = new Set<PendingStep>();
  private readonly stopped = new Set<NodeLocation>();
  private readonly saved = new Set<NodeId>();
  /** The nodes that have not caught up since their data was replaced. */
  private readonly behind = new Set<NodeLocation>();
  private isAbandoned = false;
  /** Ends the function that `perform` runs. Set if the operator gives up at a failed step. */
  private giveUp: (() => void) | undefined;

  constructor(setting: ProcedureSetting, operation: string, origin: NodeLocation, random: RandomStream) {
    this.setting = setting;
    this.cluster = setting.cluster;
    this.operation = operation;
    this.origin = origin;
    this.random = random;
  }

  /** The latest unfinished step, preferably one that has failed. */
  get position(): PendingStep {
    const steps = [...this.pending];
    return steps.findLast(({ response }) => response !== 'none') ?? steps.at(-1)!;
  }

  /** Repeats a function of the procedure until it succeeds, or until the operator gives up. Then brings back the nodes that it has stopped. */
  async perform(
    name: string,
    body: (steps: ProcedureSteps) => Promise<void>,
    mayGiveUp = false,
  ): Promise<void> {
    const steps = this.steps();
    await new Promise<void>((resolve) => {
      if (mayGiveUp && this.random.chance(1 / 2)) this.giveUp = resolve;
      void this.repeat(this.origin, name, () => body(steps)).then(resolve);
    });
    for (const node of this.stopped) if (this.cluster.held.has(node.id)) await steps.start(node);
    for (const node of [...this.stopped]) await steps.ready(node);
    if (this.setting.deployment.caughtUp) for (const node of [...this.behind]) await steps.caughtUp(node);
    this.cluster.modes.clear();
  }

  /** A node whose data was replaced stays down, since only the remaining steps would have made its start safe. */
  abandon(): void {
    this.isAbandoned = true;
    for (const node of this.stopped) if (!this.behind.has(node)) this.cluster.held.delete(node.id);
  }

  /** Ends a node's processes, and keeps nemeses and the supervisor from starting them. */
  async halt(node: NodeLocation, isGraceful: boolean): Promise<void> {
    const { cluster } = this;
    const { id } = node;
    cluster.held.add(id);
    this.stopped.add(node);
    // A graceful restart may be in progress.
    while (isGraceful && cluster.signalled.has(id)) await sleep(FIRST_PAUSE_MS);
    if (isGraceful && cluster.running(id)) await this.setting.shutdowns?.stop(id);
    await cluster.kill(id);
  }

  /** Lets the former version recover from an unclean stop, and shuts it down again. */
  private async stopCleanly(node: NodeLocation, version: string): Promise<void> {
    const { cluster } = this;
    cluster.held.delete(node.id);
    try {
      await cluster.start(node.id);
      await cluster.ready(node.id);
    } finally {
      await this.halt(node, true);
    }
    cluster.versions.select(node.id, version);
    if (cluster.versions.mustKeep(node.id)) throw new Error('the node did not stop cleanly');
  }

  private steps(): ProcedureSteps {
    const { cluster, random } = this;
    const { deployment } = this.setting;
    const { nodes } = cluster;
    const copyOf = ({ home }: NodeLocation): string => `${home}/saved-data`;
    return {
      nodes,
      cluster: {
        run: (id, ...rest) => {
          // Only a start ends a power loss, and nothing starts a stopped node.
          if (cluster.held.has(id)) this.setting.powerOn?.(id);
          return cluster.run(id, ...rest);
        },
      },
      random,
      stop: (node) => this.step(node, 'stop', () => this.halt(node, true)),
      start: (node, { mode, version } = {}) =>
        this.step(node, mode === undefined ? 'start' : `start (${mode})`, async () => {
          if (![undefined, PREVIOUS, CURRENT].includes(version)) throw misuse(`unknown version "${version}"`);
          if ((mode ?? version) !== undefined) this.requireStopped(node);
          if (version !== undefined) {
            if (!cluster.versions.has(PREVIOUS))
              throw misuse('a version needs --upgrade-from, and in a campaign also changesVersion');
            cluster.versions.select(node.id, version);
            if (cluster.versions.mustKeep(node.id)) await this.stopCleanly(node, version);
          }
          cluster.modes.set(node.id, mode);
          cluster.held.delete(node.id);
          await cluster.start(node.id);
        }),
      erase: (node) => this.step(node, 'erase', () => this.replace(node, node.data), true),
      save: async (node) => {
        await this.step(node, 'save', () => this.replace(node, copyOf(node), node.data));
        this.saved.add(node.id);
      },
      restore: async (node) => {
        if (!this.saved.has(node.id)) throw misuse(`save ${node.id} before restoring it`);
        await this.step(node, 'restore', () => this.replace(node, node.data, copyOf(node)), true);
      },
      ready: (node) =>
        this.step(node, 'ready', async () => {
          if (cluster.held.has(node.id)) throw misuse(`start ${node.id} before waiting for it`);
          const failure = await cluster.probe(node.id);
          if (failure !== undefined) throw new Error(failure);
          this.stopped.delete(node);
        }),
      caughtUp: async (node) => {
        if (deployment.caughtUp === undefined) throw misuse('the deployment has no caughtUp');
        await this.step(node, 'catch up', () =>
          within(CATCH_UP_TIMEOUT_MS, (signal) =>
            deployment.caughtUp!(node, { nodes, cluster, signal }),
          ).then(Boolean),
        );
        this.behind.delete(node);
      },
      step: (name, action) => this.step(this.origin, name, () => this.attempt(name, action)),
    };
  }

  /** Tries a step of the module once. If the operator gives up, the result never settles, so no later step runs. */
  private async attempt<T>(name: string, action: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const outcome = within(ATTEMPT_TIMEOUT_MS, action);
    if (this.giveUp === undefined || (await outcome.catch(() => false)) !== false) return outcome;
    // Only the remaining steps could repair a node with replaced data or in a special mode. `pending` has this step and its caller.
    const isSafe =
      this.behind.size === 0 && this.pending.size === 2 && ![...this.cluster.modes.values()].some(Boolean);
    if (!isSafe) return outcome;
    this.abandonedAt = name;
    this.pending.clear();
    this.giveUp();
    return new Promise<never>(() => {});
  }

  private async replace(node: NodeLocation, directory: string, source?: string): Promise<void> {
    const { cluster, replaceDirectory, sync } = this.setting;
    this.requireStopped(node);
    const kills = cluster.killsOf(node.id);
    await cluster.run(node.id, replaceDirectory(directory, source));
    // A power loss must not bring back a part of the old files.
    await sync(node.id);
    if (cluster.killsOf(node.id) !== kills) throw new Error('a fault struck the node meanwhile');
    if (source === undefined) cluster.versions.clean.add(node.id);
  }

  private requireStopped({ id }: NodeLocation): void {
    if (!this.cluster.held.has(id)) throw misuse(`stop ${id} first`);
  }

  private async step<T>(
    node: NodeLocation,
    step: string,
    action: () => Promise<T | false>,
    replacesData = false,
  ): Promise<T> {
    const { operation, losesWrites } = this;
    if (node?.id === undefined) throw misuse(`pass one of the nodes to ${step}`);
    const value: ProcedureStep = {
      operation,
      step,
      ...(replacesData && { replacesData }),
      ...(losesWrites && { losesWrites }),
    };
    if (!this.isOver) this.setting.report({ f: PROCEDURE_STEP, node: node.id, value });
    if (replacesData) this.behind.add(node);
    return this.repeat(node, step, action);
  }

  private async repeat<T>(
    { id: node }: NodeLocation,
    step: string,
    action: () => Promise<T | false>,
  ): Promise<T> {
    const pending: PendingStep = { node, step, response: 'none' };
    this.pending.add(pending);
    for (let pause = FIRST_PAUSE_MS; !this.isOver; pause = Math.min(MAX_PAUSE_MS, 2 * pause)) {
      try {
        const result = await action();
        if (result !== false) {
          this.pending.delete(pending);
          this.completed.add(`${node} ${step}`);
          return result;
        }
        pending.response = 'false';
      } catch (error) {
        pending.response = thrownBy(error).error;
      }
      await sleep(pause);
    }
    // A rejection could make the module's code retry without a pause.
    return new Promise<never>(() => {});
  }

  private get isOver(): boolean {
    return this.isAbandoned || this.cluster.hasEnded;
  }
}

/** `MemberWatch` recognizes this text, and does not blame the servers. */
function misuse(advice: string): Error {
  return new Error(`invalid step: ${advice}`);
}
