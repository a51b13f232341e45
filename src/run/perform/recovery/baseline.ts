import { isUnmetCondition } from '../../../../checkers/any-run/progress.ts';
import type { Op } from '../../../../histories/op.ts';
import { HEAL } from '../../../core/controller/interpreter.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { isServed, kindOf, mayConflict } from './operation-kinds.ts';

/** How the nodes have served one kind of operation. */
export interface Service {
  /** Each node's results from the first success of any node until the first fault. */
  readonly beforeFaults: Map<NodeId, { served: number; failed: number }>;
  /** The index of each node's last success. */
  readonly lastSuccess: Map<NodeId, number>;
  /** The nodes that have served their latest one since the faults healed. */
  readonly working: Set<NodeId>;
  /** The nodes that have failed one since the faults healed. */
  readonly failing: Set<NodeId>;
}

/** Operations that must work again, but do not. Without `nodes`, no node serves them. */
export interface Shortfall {
  readonly kinds: readonly string[];
  readonly nodes?: readonly NodeId[];
}

/** With fewer results per node, nodes that each serve only their own shards may all have succeeded by luck. */
const MIN_SAMPLE = 3;

/** Measures what worked during a run, and so what must work again at its end. Operations count for the node that they were sent to. */
export class Baseline {
  readonly services = new Map<string, Service>();
  invocations = 0;
  maxProcess = 0;
  private readonly functions: readonly string[];
  private readonly open = new Map<Op['process'], Op>();
  /** The nodes that have clients. */
  private readonly used = new Set<NodeId>();
  private phase: 'before' | 'faults' | 'healed' = 'before';

  constructor(functions: readonly string[]) {
    this.functions = functions;
  }

  observe(event: Op): void {
    const { process, type, f, index } = event;
    if (process === 'nemesis') {
      if (type === 'invoke') this.phase = 'faults';
      else if (f === HEAL) this.phase = 'healed';
    } else if (type === 'invoke') {
      this.open.set(process, event);
      this.invocations++;
      this.maxProcess = Math.max(this.maxProcess, process);
      if (this.phase !== 'healed') this.used.add(event.node!);
    } else {
      const invocation = this.open.get(process)!;
      this.open.delete(process);
      const kind = kindOf(invocation, this.functions);
      // A mismatch does not show whether the node could have written.
      if (kind !== undefined && !isUnmetCondition(type, event.error))
        this.note(kind, invocation.node!, isServed(f, event), index);
    }
  }

  /** Returns what does not work yet on these nodes. */
  shortfallOn(nodes: readonly NodeId[]): Shortfall | undefined {
    const served = this.served;
    const dead = served.filter(([, { working }]) => !nodes.some((node) => working.has(node)));
    if (dead.length > 0) return { kinds: dead.map(([kind]) => kind) };
    const stuck = nodes
      .map((node) => ({
        node,
        kinds: served.filter(([kind, service]) => this.isStuck(node, kind, service)).map(([kind]) => kind),
      }))
      .filter(({ kinds }) => kinds.length > 0);
    const kinds = stuck[0]?.kinds;
    return (
      kinds && {
        kinds,
        nodes: stuck
          .filter((other) => kinds.every((kind) => other.kinds.includes(kind)))
          .map(({ node }) => node),
      }
    );
  }

  /** The kinds of operation that have ever succeeded. */
  get served(): [kind: string, service: Service][] {
    return [...this.services].filter(([, { lastSuccess }]) => lastSuccess.size > 0);
  }

  /** Records the result of an operation. `index` is its completion, if that is in the history. */
  note(kind: string, node: NodeId, isSuccess: boolean, index?: number): void {
    if (!this.services.has(kind))
      this.services.set(kind, {
        beforeFaults: new Map(),
        lastSuccess: new Map(),
        working: new Set(),
        failing: new Set(),
      });
    const { beforeFaults, lastSuccess, working, failing } = this.services.get(kind)!;
    if (isSuccess && index !== undefined) lastSuccess.set(node, index);
    if (this.phase === 'before' && lastSuccess.size > 0) {
      if (!beforeFaults.has(node)) beforeFaults.set(node, { served: 0, failed: 0 });
      beforeFaults.get(node)![isSuccess ? 'served' : 'failed']++;
    }
    if (this.phase !== 'healed') return;
    (isSuccess ? working : failing).add(node);
    if (!isSuccess && index !== undefined) working.delete(node);
  }

  /** Whether a node fails an operation that every node is expected to serve. */
  private isStuck(
    node: NodeId,
    kind: string,
    { beforeFaults, lastSuccess, working, failing }: Service,
  ): boolean {
    const results = [...beforeFaults.values()];
    // Followers and the owners of other shards reject requests. Any node may reject a transaction.
    const hasRoles = results.some(({ served, failed }) => served <= (mayConflict(kind) ? 0 : 2 * failed));
    if (working.has(node) || !this.used.has(node) || hasRoles) return false;
    const flawless = [...working].filter((other) => !failing.has(other)).length;
    if (this.used.size > 1 && results.length === this.used.size)
      return flawless > 0 || results.every(({ served }) => served >= MIN_SAMPLE);
    // The first fault came too early for a baseline. But several nodes serve every request, so there is no single leader.
    // Only reads may still be left to the followers.
    const mayLead = kind.startsWith('read') && this.served.some(([, other]) => other.working.has(node));
    return flawless > 1 && !mayLead && lastSuccess.has(node);
  }
}
