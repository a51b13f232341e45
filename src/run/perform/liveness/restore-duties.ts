import type { Anomaly } from '../../../../checkers/checker.ts';
import { formatTime, formatValue, list } from '../../../../checkers/history/describe.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { printable } from '../../../core/text/in-quotes.ts';
import type { Invocation } from '../../../core/world/client.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import type { Liveness } from './liveness.ts';
import type { Probe, Prober } from './probes.ts';
import { rateLimitExcuse } from './rate-limit.ts';

/** Begins the error of a read that succeeds with the wrong result. */
export const LACKS_WRITE = 'lacks a write';

/** Something that must work again. */
export interface Duty {
  readonly kind: string;
  /** Names an attempt, as in "read of the key x". */
  readonly what: string;
  /** Returns the error, if any. */
  readonly attempt: (node: NodeId) => Promise<string | undefined>;
  /** The number of nodes on which it must succeed. */
  readonly nodes: number;
  /** The node that is tried first. */
  readonly first?: NodeId | undefined;
  /** Whether a correct system may fail it. */
  readonly isOptional?: () => boolean;
}

/** Gives a restored system the recovery bound for each duty, and collects its failures. */
export class RestoreDuties {
  readonly anomalies: Omit<Anomaly, 'ops'>[] = [];
  /** The first failure that proves no violation. */
  doubt: string | undefined;
  private readonly liveness: Liveness;
  private readonly prober: Prober;
  private readonly procedure: string;

  constructor(liveness: Liveness, prober: Prober, procedure: string) {
    this.liveness = liveness;
    this.prober = prober;
    this.procedure = procedure;
  }

  /**
   * Makes an attempt on each node, until enough have succeeded or the bound has passed. If a duty concerns only some of the nodes,
   * a lower number proves no violation, because the procedure may have placed the data differently.
   */
  async meets({ kind, what, attempt, nodes: needed, first, isOptional }: Duty): Promise<boolean> {
    const { state, bound, doubts } = this.liveness;
    const began = bound.reading();
    const all = state.liveNodes.length;
    const failures: Probe[] = [];
    this.prober.beginStage();
    for (let nodes = state.liveNodes.toSorted((a, b) => Number(b === first) - Number(a === first)); ; ) {
      const until = state.world.now();
      const failed: Probe[] = [];
      for (const node of nodes) {
        const error = await attempt(node);
        if (error !== undefined) failed.push({ kind, node, error });
      }
      failures.push(...failed);
      nodes = failed.map(({ node }) => node);
      const served = all - nodes.length;
      // A node may refuse a read, but may not keep returning a wrong result.
      const loss = failed.find(({ error }) => error!.startsWith(LACKS_WRITE));
      if (served > 0 && served >= Math.min(needed, all) && loss === undefined) return true;
      const status = bound.statusOf({ began, until }, 'operations');
      const waited = formatTime(until - began.time);
      const outage = `every ${what}${served > 0 ? ` on ${list(nodes)}` : ''} failed for ${waited}`;
      const last = [...new Set(failed.map(({ error }) => `"${error}"`))];
      const text = loss
        ? `a ${what} on ${loss.node} ${loss.error}, even after ${waited}`
        : `${outage}; the last ${last.length > 1 ? 'errors were' : 'error was'} ${list(last)}`;
      const mayHaveMoved = served > 0 && needed < all && loss === undefined;
      if ((isOptional?.() || mayHaveMoved) && (status !== 'pending' || this.doubt !== undefined)) {
        this.addDoubt(mayHaveMoved ? `a ${what} succeeded on ${served} instead of ${needed} nodes` : text);
        return true;
      }
      if (status === 'undecided') doubts.addClockExcuse(outage);
      else if (status === 'overdue' && loss) this.fail('lost', loss.node, text);
      else if (status === 'overdue') {
        const excuse = await rateLimitExcuse(this.liveness, this.prober, failures);
        if (excuse === undefined) this.fail('never-recovered', nodes[0]!, text);
        else doubts.addUndecided(`after the procedure ${this.procedure}, ${outage}, but ${excuse}`);
      }
      if (status !== 'pending') return false;
      await state.sleep(bound.pauseIn({ began }, SECOND / 2));
      this.prober.pacer.slowDown(began.time, bound.limitFor('operations'));
    }
  }

  addDoubt(text: string): void {
    this.doubt ??= printable(`after the procedure ${this.procedure}, ${text}`);
  }

  fail(kind: 'unexpected' | 'lost' | 'never-recovered', node: NodeId, text: string): void {
    if (this.anomalies.some((anomaly) => anomaly.kind === kind)) return;
    const time = this.liveness.state.world.now();
    this.anomalies.push({
      kind,
      subtype: `after ${this.procedure}`,
      message: printable(`After the procedure ${this.procedure}, ${text}.`),
      observations: [{ node, time, text: `fails the check after the procedure (${kind})` }],
    });
  }
}

export function textOf({ f, key }: Invocation): string {
  return key === undefined ? f : `${f} of the key ${formatValue(key)}`;
}
