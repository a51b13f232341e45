import type { NodeId } from '../../core/faults/fault.ts';
import { type Circumstances, isCrashInShutdown, isDeliberate } from '../../core/ledger/exit-judge.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { Observation } from '../../core/world/world.ts';
import type { ServerCluster, ServerNode } from './server-cluster.ts';
import {
  type ChildCrash,
  childCrashEvent,
  exitEvent,
  exitText,
  type UnexpectedExit,
} from './unexpected-exit.ts';

/** The delay before a server that exited on its own is restarted, in ms. */
const RESTART_DELAY_MS = 1_000;

/**
 * A server that exits within `STABLE_AFTER_MS` of its restart is in a crash loop. After this many consecutive exits,
 * the restart delay doubles with each exit, up to `MAX_DELAY_MS`.
 */
const QUICK_RESTARTS = 3;
const STABLE_AFTER_MS = 10_000;
const MAX_DELAY_MS = 16_000;

const NAMES_REMOVAL =
  /removed|decommission|evicted|expelled|(?:not|no longer) (?:an? )?(?:member|voter|part of)/i;
const NAMES_DEPARTURE =
  /\b(?:left|not belongs? to|no longer belongs to|(?:not|no longer) in) (?:\w+ )?(?:cluster|group|configuration)\b/i;

export interface SupervisorOptions {
  readonly cluster: Pick<
    ServerCluster,
    'start' | 'reportStart' | 'departures' | 'lateRemovals' | 'retired' | 'versions'
  >;
  readonly deployment: Pick<ProcessDeployment, 'lastEnd' | 'mayEnd'>;
  /** Returns what the world knows that may explain an exit on this node. */
  circumstancesOf(node: NodeId): Circumstances;
  report(observation: Observation): void;
}

/** Reports servers that exit on their own, and restarts them. */
export class Supervisor {
  exits = 0;
  private readonly options: SupervisorOptions;
  private readonly timers = new Set<NodeJS.Timeout>();
  private ended = false;
  /** The nodes whose latest exit was a crash. */
  private readonly crashed = new Set<NodeId>();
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
    const { deployment, report, cluster } = this.options;
    const { id } = server.location;
    // A crash may follow from a sibling's crash, but an excused exit must not hide it.
    const maySiblingExplain = this.crashed.has(id) || isDeliberate(exit);
    const event = exitEvent(
      id,
      exit,
      this.circumstancesOf(id, [
        ...this.excusesFor(id, exit),
        // The processes of a node depend on each other, so an exit is expected once a sibling has exited.
        earlierExit !== null &&
          maySiblingExplain && {
            kind: 'sibling-exited',
            text: `${earlierExit.process} had ended before it`,
          },
      ]),
    );
    if (event.value.excuse === undefined) this.crashed.add(id);
    else this.crashed.delete(id);
    report(deployment.lastEnd?.(server.location) ?? event);
    const delay = this.delayFor(server.location.id, earlierExit === null);
    const timer = setTimeout(() => {
      this.timers.delete(timer);
      if (cluster.departures.get(id) === 'left') return;
      // Skip the restart if the node was killed or started in the meantime.
      if (server.exit === exit) void this.restart(server.location.id);
    }, delay);
    this.timers.add(timer);
  }

  /** Reports the crash of a server's child process. The server is still running, and handles that itself. */
  childCrashed(node: NodeId, crash: ChildCrash): void {
    const event = childCrashEvent(node, crash, this.circumstancesOf(node), this.crashed.has(node));
    if (!this.ended && event !== null) this.options.report(event);
  }

  /** Handles the exit of a server that was asked to shut down. The supervisor does not restart it. */
  stopped(node: NodeId, exit: UnexpectedExit): void {
    this.options.cluster.versions.noteRequestedExit(node, exit);
    if (this.ended || !isCrashInShutdown(exit)) return;
    this.options.report(
      exitEvent(node, exit, this.circumstancesOf(node, this.excusesFor(node, exit)), {
        how: `it ${exitText(exit)} during a graceful shutdown`,
      }),
    );
  }

  private excusesFor(node: NodeId, exit: UnexpectedExit): NonNullable<Circumstances['others']> {
    return [
      this.followsRemoval(node, exit) && { kind: 'left-cluster', text: 'it was taken out of the cluster' },
      exit.followsKill &&
        isDeliberate(exit) && {
          kind: 'sibling-exited',
          text: 'a fault had killed another process of its node',
        },
    ];
  }

  /** Whether a server has stopped because it learned that it is no longer a member. */
  private followsRemoval(node: NodeId, exit: UnexpectedExit): boolean {
    const { cluster } = this.options;
    const departure = cluster.departures.get(node);
    const isDeparting = departure === 'leaving' || departure === 'left';
    if (!isDeparting && !cluster.lateRemovals.has(node)) return false;
    if (exit.code === 0) return true;
    const namesRemoval = NAMES_REMOVAL.test(exit.error) || NAMES_DEPARTURE.test(exit.error);
    return isDeliberate(exit) && (departure === 'left' || cluster.retired === node || namesRemoval);
  }

  /** Returns the restart delay. `isFirst` means that no other process of the node has exited since its start. */
  private delayFor(node: NodeId, isFirst: boolean): number {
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
      if (cluster.reportStart === undefined) report({ f: 'process/restart', node, value: null });
    } catch (error) {
      if (!this.ended) report({ f: 'process/not-ready', node, value: (error as Error).message });
    }
  }

  private circumstancesOf(node: NodeId, others: Circumstances['others'] = []): Circumstances {
    const known = this.options.circumstancesOf(node);
    return {
      ...known,
      permitted: this.options.deployment.mayEnd,
      others: [...(known.others ?? []), ...others],
    };
  }
}
