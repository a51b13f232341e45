import { setTimeout as sleep } from 'node:timers/promises';
import {
  FINAL_STEP,
  MAINTENANCE_DONE,
  MAINTENANCE_FAILED,
  PROCEDURE_DEFERRED,
} from '../../../histories/maintenance-events.ts';
import type { PendingChange } from '../../../histories/stuck-events.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { WIPE } from '../../core/world/maintenance-rules.ts';
import { own } from '../../core/world/own.ts';
import type { Procedure, ProcedureSteps, ProcessDeployment } from '../../core/world/process-deployment.ts';
import { type RandomStream, randomOf } from '../../core/world/random.ts';
import { ProcedureRun, type ProcedureSetting } from './procedure-run.ts';

const POLL_INTERVAL_MS = 200;

/** After healing, a step is late after this long, plus the time that a node needs to start. */
const PATIENCE_MS = 30_000;

export interface ProceduresOptions extends ProcedureSetting {
  readonly deployment: Pick<ProcessDeployment, 'caughtUp' | 'procedures' | 'recover'>;
  /** As in `OperatorOptions`. */
  keepsWaiting(change: PendingChange): boolean | undefined;
}

/** Runs wipes and declared procedures one at a time, so that no node loses its data before the previous node has caught up. */
export class Procedures {
  private readonly options: ProceduresOptions;
  private current: ProcedureRun | undefined;
  /** A procedure that may lose writes, and has been prepared. */
  private deferred: { readonly run: ProcedureRun; readonly procedure: Procedure } | undefined;
  /** Counts the steps for which `finish` has waited. */
  private waits = 0;

  constructor(options: ProceduresOptions) {
    this.options = options;
  }

  get isBusy(): boolean {
    return this.current !== undefined;
  }

  begin(node: NodeId, operation: string, random: RandomStream): string {
    const { cluster, deployment } = this.options;
    const other = this.current ?? this.deferred?.run;
    if (other !== undefined) throw new Error(`${other.operation} of ${other.origin.id} has not finished`);
    if (cluster.all().some(({ gone }) => gone)) throw new Error('a node has crashed permanently');
    const run = new ProcedureRun(this.options, operation, cluster.node(node).location, random);
    const procedure = operation === WIPE ? wipeIn(run) : own(deployment.procedures ?? {}, operation);
    if (procedure === undefined) throw new Error(`unknown procedure "${operation}"`);
    this.current = run;
    void this.prepare(run, procedure);
    return 'begun';
  }

  /** Begins the final step of an upgrade. No other procedure may be in progress. */
  finalize(body: Procedure['run']): void {
    const { options } = this;
    this.current = new ProcedureRun(options, FINAL_STEP, options.cluster.nodes[0]!, randomOf(FINAL_STEP));
    void this.complete(this.current, { run: body });
  }

  /** Waits for the current procedure, and returns false if it is stuck. All faults must have healed. */
  async finish(): Promise<boolean> {
    const { cluster, deployment, shutdowns, keepsWaiting } = this.options;
    const run = this.current;
    if (run === undefined) return true;
    // The procedure may need the dead nodes. `cluster.recover` follows, and reports any failure.
    const dead = cluster
      .all()
      .filter(({ gone, location: { id } }) => !gone && !cluster.running(id) && !cluster.held.has(id));
    if (deployment.recover === undefined) for (const { location } of dead) await cluster.start(location.id);
    else if (dead.length > 0) await deployment.recover(cluster).catch(() => {});
    const isPending = (): boolean => this.current === run && !cluster.hasEnded;
    // The running nodes may need the operator too. A procedure that may lose writes began on a healthy cluster.
    const mayRecover = deployment.recover !== undefined && !run.losesWrites;
    let recovery: { readonly steps: number; readonly excuse: string | undefined } | undefined;
    while (isPending()) {
      const [steps, completed, limit] = [run.completed.size, this.waits++, cluster.startLimit(PATIENCE_MS)];
      for (;;) {
        // A shutdown has its own bound.
        if (cluster.signalled.size > 0) await shutdowns?.enforceBound(() => true);
        await sleep(POLL_INTERVAL_MS);
        if (!isPending() || run.completed.size > steps) break;
        if (mayRecover && limit.isOver && recovery?.steps !== steps) {
          recovery = { steps, excuse: await this.recover() };
          break;
        }
        const excuse = recovery?.steps === steps ? recovery.excuse : undefined;
        const change = { ...run.position, procedure: run.operation, completed, isLate: limit.isOver, excuse };
        // The final step of an upgrade may need every node.
        const lacksNode = run.operation === FINAL_STEP && cluster.all().some(({ gone }) => gone);
        if (!lacksNode && (keepsWaiting(change) ?? !change.isLate)) continue;
        run.abandon();
        this.end(run, MAINTENANCE_FAILED, {
          reason: `${change.step}: ${change.response}`,
          ...(cluster.held.size > 0 && { erased: [...cluster.held] }),
        });
        return false;
      }
    }
    return true;
  }

  /** Runs the deployment's `recover`. Returns an excuse if it may have needed a node that the procedure keeps down. */
  private async recover(): Promise<string | undefined> {
    const { cluster, deployment } = this.options;
    await deployment.recover!(cluster).catch(() => {});
    const held = [...cluster.held];
    if (held.length === 0) return undefined;
    for (const { gone, location } of cluster.all())
      if (!gone && !held.includes(location.id) && (await cluster.probe(location.id)) !== undefined)
        return `the module's recover did not bring back ${location.id} while the procedure kept ${held.join(', ')} stopped`;
    return undefined;
  }

  /** See `ServerHealth.runDeferred`. */
  async runDeferred(): Promise<boolean> {
    if (this.deferred === undefined) return false;
    const { run, procedure } = this.deferred;
    run.losesWrites = true;
    this.current = run;
    void this.complete(run, procedure);
    return this.finish();
  }

  private async prepare(run: ProcedureRun, procedure: Procedure): Promise<void> {
    if (procedure.prepare) await run.perform('prepare', (steps) => procedure.prepare!(run.origin, steps));
    if (!procedure.losesWrites) return this.complete(run, procedure);
    this.deferred = { run, procedure };
    this.end(run, PROCEDURE_DEFERRED);
  }

  private async complete(
    run: ProcedureRun,
    procedure: Pick<Procedure, 'run' | 'mayBeAbandoned'>,
  ): Promise<void> {
    run.completed.clear();
    const body = async (steps: ProcedureSteps) => {
      if (run.losesWrites) await steps.step('begin', async () => {});
      await procedure.run(run.origin, steps);
    };
    await run.perform('run', body, procedure.mayBeAbandoned && !run.losesWrites);
    const { abandonedAt } = run;
    this.end(run, MAINTENANCE_DONE, abandonedAt === undefined ? {} : { abandonedAt });
  }

  private end(run: ProcedureRun, f: string, details: object = {}): void {
    const { cluster, report } = this.options;
    if (this.current !== run) return;
    this.current = undefined;
    if (!cluster.hasEnded)
      report({ f, node: run.origin.id, value: { operation: run.operation, ...details } });
  }
}

/** Every procedure ends by starting its nodes, and waiting until they have caught up. */
function wipeIn(run: ProcedureRun): Procedure {
  return {
    about: 'replaces the disk of a node',
    async run(node, { erase }) {
      await run.halt(node, false);
      await erase(node);
    },
  };
}
