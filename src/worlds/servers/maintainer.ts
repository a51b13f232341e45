import { MAINTENANCE_DONE, MAINTENANCE_FAILED } from '../../../histories/maintenance-events.ts';
import { internalErrorIn } from '../../core/errors/error-table.ts';
import { thrownBy } from '../../core/errors/thrown.ts';
import type { MaintenanceFault, NodeId } from '../../core/faults/fault.ts';
import { WIPE } from '../../core/world/maintenance-rules.ts';
import { own } from '../../core/world/own.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { RandomStream } from '../../core/world/random.ts';
import { CORRUPTION } from '../../core/world/world.ts';
import { Procedures, type ProceduresOptions } from './procedures.ts';
import { HAS_LEFT } from './process-faults.ts';
import type { Shutdowns } from './shutdowns.ts';
import { Upgrader } from './upgrader.ts';
import { within } from './within.ts';

/** Timeout for an operation. */
const TIMEOUT_MS = 10_000;

export interface MaintainerOptions extends ProceduresOptions {
  readonly shutdowns: Shutdowns;
  readonly deployment: Pick<ProcessDeployment, 'maintenance' | 'upgrade'> & ProceduresOptions['deployment'];
  readonly random: RandomStream;
}

/**
 * Performs maintenance operations, procedures, graceful restarts and upgrades in the background, so that other faults can strike meanwhile. Each
 * ends with `maintenance/done` or `maintenance/failed` in the history.
 */
export class Maintainer {
  readonly procedures: Procedures;
  readonly upgrader: Upgrader;
  private readonly options: MaintainerOptions;
  /** The work in progress, keyed by node and name. */
  private readonly tasks = new Map<string, Promise<void>>();
  private operationCount = 0;

  constructor(options: MaintainerOptions) {
    this.options = options;
    this.procedures = new Procedures(options);
    const { cluster, deployment, report } = options;
    this.upgrader = new Upgrader({
      cluster,
      report,
      rules: { ...deployment.upgrade },
      procedures: this.procedures,
      restart: async (node) => {
        this.track(node, 'restart', () => this.restart(node));
        await this.finish();
      },
    });
  }

  get isBusy(): boolean {
    return this.tasks.size > 0 || this.procedures.isBusy;
  }

  /** Waits for the work in progress. All faults must have healed. */
  async finish(): Promise<void> {
    const { shutdowns } = this.options;
    await shutdowns.enforceBound((node) => this.tasks.has(`${node} restart`));
    await Promise.all(this.tasks.values());
    if (this.procedures.isBusy) await this.procedures.finish();
  }

  /** See `ServerHealth.retestShutdowns`. */
  async retestShutdowns(): Promise<boolean> {
    const { cluster, shutdowns } = this.options;
    return shutdowns.retest(async (node) => {
      this.launch({ kind: 'maintenance/restart', node });
      await this.finish();
      await cluster.recover();
    });
  }

  /** Starts the work and returns its outcome for the history, without waiting for its end. */
  begin(fault: MaintenanceFault): string | Promise<string> {
    if (fault.kind !== 'maintenance/upgrade') return this.launch(fault);
    return this.upgrader.select(fault).then(() => this.launch(fault));
  }

  private launch(fault: MaintenanceFault): string {
    const { cluster, deployment, report } = this.options;
    const { node } = fault;
    const { location, processes } = cluster.node(node);
    if (fault.kind === 'maintenance/wipe') return this.procedures.begin(node, WIPE, this.nextRandom());
    if (fault.kind === 'maintenance/procedure')
      return this.procedures.begin(node, fault.operation, this.nextRandom());
    // A node that is down gets the new version at its next start.
    if (!processes.alive || cluster.held.has(node))
      return fault.kind === 'maintenance/upgrade' && cluster.versions.areLocated
        ? 'at its next start'
        : 'was dead';
    if (!cluster.members.includes(location)) return HAS_LEFT;
    if (fault.kind !== 'maintenance/run')
      return this.track(node, 'restart', () => this.restart(node, 'staysDown' in fault && fault.staysDown));
    const operation = own(deployment.maintenance ?? {}, fault.operation);
    if (operation === undefined) throw new Error(`unknown maintenance operation "${fault.operation}"`);
    const random = this.nextRandom();
    const reportCorruption = (description: string): void => {
      if (!cluster.hasEnded)
        report({ f: CORRUPTION, node, value: { operation: fault.operation, description } });
    };
    return this.track(node, fault.operation, () =>
      within(TIMEOUT_MS, (signal) =>
        operation.run(location, { nodes: cluster.members, cluster, random, signal, reportCorruption }),
      ),
    );
  }

  private nextRandom(): RandomStream {
    return this.options.random.fork(String(this.operationCount++));
  }

  private track(node: NodeId, operation: string, work: () => Promise<void>): string {
    const { cluster, report } = this.options;
    const name = `${node} ${operation}`;
    if (this.tasks.has(name)) return 'was under way';
    const end = (f: string, value: object): void => {
      this.tasks.delete(name);
      if (!cluster.hasEnded) report({ f, node, value });
    };
    const task = work().then(
      () => end(MAINTENANCE_DONE, { operation }),
      (error) =>
        end(MAINTENANCE_FAILED, {
          operation,
          reason: (internalErrorIn(error) ?? thrownBy(error).error).split('\n')[0],
          ...(error?.isPartial === true && { isPartial: true }),
        }),
    );
    this.tasks.set(name, task);
    return 'begun';
  }

  private async restart(node: NodeId, staysDown = false): Promise<void> {
    const { cluster, shutdowns } = this.options;
    const server = cluster.node(node);
    const kills = cluster.killsOf(node);
    const hasExited = await shutdowns.stop(node);
    // If a fault killed the node during the shutdown, leave it down: the nemesis decides when it starts again.
    if (cluster.killsOf(node) !== kills || server.gone) throw new Error('the node was killed meanwhile');
    if (!staysDown) await cluster.start(node);
    if (!hasExited) throw new Error('the node did not exit, and was killed');
  }
}
