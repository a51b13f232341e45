import type { NodeId } from '../../core/faults/fault.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { Observation } from '../../core/world/world.ts';
import type { ServerCluster, ServerNode } from './server-cluster.ts';
import type { UnexpectedExit } from './unexpected-exit.ts';

/** The delay before a server that exited on its own is restarted, in ms. */
const RESTART_DELAY_MS = 1_000;

/**
 * A server that exits within `STABLE_AFTER_MS` of its restart is in a crash loop. After this many consecutive exits,
 * the restart delay doubles with each exit, up to `MAX_DELAY_MS`.
 */
const QUICK_RESTARTS = 3;
const STABLE_AFTER_MS = 10_000;
const MAX_DELAY_MS = 16_000;

export interface SupervisorOptions {
  readonly cluster: Pick<ServerCluster, 'start' | 'departures'>;
  readonly deployment: Pick<ProcessDeployment, 'lastEnd' | 'mayEnd'>;
  /** Returns the injected fault, if any, that explains exits of this node's servers. */
  explains(node: NodeId): string | undefined;
  report(observation: Observation): void;
  /** Whether the delay never grows (`Semantics.unlimitedWork`). */
  readonly hasFixedDelay?: boolean;
}

/** Reports servers that exit on their own, and restarts them. */
export class Supervisor {
  exits = 0;
  private readonly options: SupervisorOptions;
  private readonly timers = new Set<NodeJS.Timeout>();
  private ended = false;
  /** For each node, the number of consecutive exits and the time of its last restart in ms. */
  private readonly streaks = new Map<NodeId, { readonly exits: number; readonly restart: number }>();

  constructor(options: SupervisorOptions) {
    this.options = options;
  }

  /** Stops reporting and restarting. */
  end(): void {
    this.ended = true;
    for (const timer of this.timers) clearTimeout(timer);
    this.timers.clear();
  }

  /** Handles a server's unexpected exit. The restart also kills and restarts the node's other processes. */
  exited(server: ServerNode, exit: UnexpectedExit): void {
    const earlierExit = server.exit;
    server.exit = exit;
    if (this.ended) return;
    this.exits++;
    const { deployment, report } = this.options;
    report(deployment.lastEnd?.(server.site) ?? this.exitEvent(server.site.id, exit, earlierExit));
    const delay = this.delayFor(server.site.id, earlierExit === null);
    const timer = setTimeout(() => {
      this.timers.delete(timer);
      // Skip the restart if the node was killed or started in the meantime.
      if (server.exit === exit) void this.restart(server.site.id);
    }, delay);
    this.timers.add(timer);
  }

  /** Reports the crash of a server's child process. The server is still running, and handles that itself. */
  childCrashed(node: NodeId, crash: UnexpectedExit): void {
    if (!this.ended) this.options.report(this.exitEvent(node, crash, null));
  }

  /** Returns the restart delay. `isFirst` means that no other process of the node has exited since its start. */
  private delayFor(node: NodeId, isFirst: boolean): number {
    if (this.options.hasFixedDelay) return RESTART_DELAY_MS;
    const now = Date.now();
    const last = this.streaks.get(node);
    const exits =
      last === undefined || now - last.restart > STABLE_AFTER_MS ? 1 : last.exits + Number(isFirst);
    const delay = Math.min(MAX_DELAY_MS, RESTART_DELAY_MS * 2 ** Math.max(0, exits - QUICK_RESTARTS));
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

  /** Builds the history event for a server's exit. If the exit is excused, `expected` gives the reason. */
  private exitEvent(
    node: NodeId,
    { error, thrown, ...value }: UnexpectedExit,
    earlierExit: UnexpectedExit | null,
  ): Observation {
    const { deployment, explains, cluster } = this.options;
    const text = [error, ...value.log].join('\n');
    const permitted = deployment.mayEnd?.find(({ says }) => says.test(text));
    // The processes of a node depend on each other, so an exit is expected once a sibling has exited.
    const afterSibling = earlierExit === null ? undefined : `${earlierExit.process} had ended before it`;
    // A server may exit cleanly once it learns that it is no longer a member.
    const leftCluster =
      value.code === 0 && cluster.departures.has(node) ? 'it was taken out of the cluster' : undefined;
    const expected = explains(node) ?? permitted?.because ?? leftCluster ?? afterSibling;
    const end = { ...value, ...thrown, ...(expected === undefined ? {} : { expected }) };
    return { f: thrown === undefined ? 'process/exit' : 'process/crash', node, value: end, error };
  }
}
