import type { NodeId } from '../../core/faults/fault.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { Observation } from '../../core/world/world.ts';
import type { ServerCluster, ServerNode } from './server-cluster.ts';
import type { UnexpectedExit } from './unexpected-exit.ts';

/** A server that ended by itself is started again after this long (ms). */
const DELAY = 1_000;

/** After so many exits in a row, each within `STABLE` ms of its restart, the delay doubles with each exit, up to `MAX_DELAY`. */
const QUICK_RESTARTS = 3;
const STABLE = 10_000;
const MAX_DELAY = 16_000;

export interface SupervisorOptions {
  readonly cluster: Pick<ServerCluster, 'start' | 'departures'>;
  readonly deployment: Pick<ProcessDeployment, 'lastEnd' | 'mayEnd'>;
  /** Which injected fault explains that servers of this node end, if there is one. */
  explains(node: NodeId): string | undefined;
  report(observation: Observation): void;
  /** Whether the delay never grows (`Semantics.unlimitedWork`). */
  readonly hasFixedDelay?: boolean;
}

/** Reports servers that end by themselves, and starts them again. */
export class Supervisor {
  exits = 0;
  private readonly options: SupervisorOptions;
  private readonly timers = new Set<NodeJS.Timeout>();
  private ended = false;
  /** For each node, the exits in a row and the time of its last restart (ms). */
  private readonly streaks = new Map<NodeId, { readonly exits: number; readonly restart: number }>();

  constructor(options: SupervisorOptions) {
    this.options = options;
  }

  /** Nothing is reported or started any more. */
  end(): void {
    this.ended = true;
    for (const timer of this.timers) clearTimeout(timer);
    this.timers.clear();
  }

  /** A server ended by itself: the rest of its node ends too, and is started again with it. */
  exited(server: ServerNode, exit: UnexpectedExit): void {
    const before = server.exit;
    server.exit = exit;
    if (this.ended) return;
    this.exits++;
    const { deployment, report } = this.options;
    report(deployment.lastEnd?.(server.site) ?? this.observed(server.site.id, exit, before));
    const delay = this.delayFor(server.site.id, before === null);
    const timer = setTimeout(() => {
      this.timers.delete(timer);
      // If it was killed or started meanwhile, that decides now.
      if (server.exit === exit) void this.restart(server.site.id);
    }, delay);
    this.timers.add(timer);
  }

  /** `isFirst`: no other process of the node has exited since its start. */
  private delayFor(node: NodeId, isFirst: boolean): number {
    if (this.options.hasFixedDelay) return DELAY;
    const now = Date.now();
    const last = this.streaks.get(node);
    const exits = last === undefined || now - last.restart > STABLE ? 1 : last.exits + Number(isFirst);
    const delay = Math.min(MAX_DELAY, DELAY * 2 ** Math.max(0, exits - QUICK_RESTARTS));
    this.streaks.set(node, { exits, restart: now + delay });
    return delay;
  }

  private async restart(node: NodeId): Promise<void> {
    const { cluster, report } = this.options;
    try {
      await cluster.start(node);
      report({ f: 'process/restart', node, value: null });
    } catch (error) {
      if (!this.ended) report({ f: 'process/not-ready', node, value: (error as Error).message });
    }
  }

  /** The event in the history for a server that ended; `expected` says why that is no mistake, where it is none. */
  private observed(
    node: NodeId,
    { error, thrown, ...value }: UnexpectedExit,
    before: UnexpectedExit | null,
  ): Observation {
    const { deployment, explains, cluster } = this.options;
    const said = [error, ...value.log].join('\n');
    const permitted = deployment.mayEnd?.find(({ says }) => says.test(said));
    // Processes of one node rely on each other.
    const alone = before === null ? undefined : `${before.process} had ended before it`;
    // A server may end by itself, and well, once it learns that it is no member any more.
    const left =
      value.code === 0 && cluster.departures.has(node) ? 'it was taken out of the cluster' : undefined;
    const expected = explains(node) ?? permitted?.because ?? left ?? alone;
    const end = { ...value, ...thrown, ...(expected === undefined ? {} : { expected }) };
    return { f: thrown === undefined ? 'process/exit' : 'process/crash', node, value: end, error };
  }
}
