import { isReadOnly } from '../../../../checkers/any-run/reads.ts';
import type { Op } from '../../../../histories/op.ts';
import type { NodeId } from '../../faults/fault.ts';
import { TESTER } from './tester.ts';

/** The length of a run's load. Only runs of the same test can be compared. */
export interface LoadLength {
  /** Absent if the test has no clients. */
  readonly clients?: number | undefined;
  /** The load that the test's own code generates beside the clients or the faults. */
  readonly own?: number | undefined;
  /** The recorded operations and HTTP requests that are not reads, including those of the setup. */
  readonly updates?: number | undefined;
}

/** Fewer steps are no load; a test may only ask for the leader before it injects a fault. */
const MIN_STEPS = 10;

/** Counts the steps of a test's code: responses, commands, successful operations and evaluated invariants. */
export class LoadMeter {
  private readonly sources = new Map<NodeId | undefined, 'clients' | 'own'>([[TESTER, 'own']]);
  private clients: number | undefined;
  private own = 0;
  private updates = 0;
  /** The values of `own` at the first and the latest fault or client step. The setup and the final checks lie outside. */
  private first: number | undefined;
  private latest = 0;
  /** The value of `clients` at the first fault. */
  private beforeFaults: number | undefined;

  get length(): LoadLength {
    const { clients, own, updates, first = 0 } = this;
    // If the clients end before the faults, all that follows is the load.
    const latest = clients === this.beforeFaults ? own : this.latest;
    return {
      clients,
      own: latest - first >= MIN_STEPS ? own - first : undefined,
      updates: updates >= MIN_STEPS ? updates : undefined,
    };
  }

  onClient(host: NodeId): void {
    this.sources.set(host, 'clients');
    this.clients ??= 0;
  }

  /** Receives each host on which the test runs its code. */
  onVisit(host: NodeId): void {
    if (!this.sources.has(host)) this.sources.set(host, 'own');
  }

  onStep(host: NodeId | undefined): void {
    const source = this.sources.get(host);
    if (source === 'own') this.own++;
    if (source !== 'clients') return;
    this.clients!++;
    this.mark();
  }

  onEvent(event: Op): void {
    if (event.type !== 'invoke') return;
    if (event.process === 'nemesis') {
      this.beforeFaults ??= this.clients ?? 0;
      this.mark();
    } else if (!isReadOnly(event)) this.updates++;
  }

  private mark(): void {
    this.first ??= this.own;
    this.latest = this.own;
  }
}
