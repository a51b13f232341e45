import { LEFT_OUT } from '../../histories/fault-events.ts';
import type { History } from '../../histories/history.ts';
import {
  MEMBER_ABANDONED,
  MEMBER_JOINED,
  MEMBER_LEFT,
  MEMBER_RETIRED,
  MEMBER_UNCONFIRMED,
} from '../../histories/member-events.ts';
import { type Nanos, NEMESIS, type Op } from '../../histories/op.ts';
import { destroys, explains } from '../../src/core/faults/kinds.ts';
import { ClockSkew } from './clock-skew.ts';

const DAMAGED_FILES = 'a fault has damaged files';
export const NOT_REJOINED = 'a node has not rejoined the cluster';

/** Tracks the effects of faults that outlast healing, and so may explain an outage of a correct system. */
export class OutageExcuses {
  /** The nodes that have crashed permanently. */
  readonly gone = new Set<string>();
  /** The nodes that are not known to be members. */
  readonly departed = new Set<string | undefined>();
  /** The nodes that a delayed request may have removed after they joined again. */
  readonly possiblyRemoved = new Set<string | undefined>();
  /** The node that may have been removed permanently. It need not respond, but it does not excuse the other nodes. */
  retired: string | undefined;
  /** Whether a disk has failed or been full. */
  hadDiskErrors = false;
  private lasting: string | undefined;
  private readonly clocks = new ClockSkew();
  private injecting: Op | undefined;

  /** Observes a whole history. */
  read(history: History): this {
    for (let i = 0; i < history.length; i++) if (history.process[i] === NEMESIS) this.observe(history.op(i));
    return this;
  }

  observe(event: Op): void {
    const { process, type, f, value, node } = event;
    if (process !== 'nemesis') return;
    if (f === MEMBER_UNCONFIRMED) this.possiblyRemoved.add(node);
    if (f === MEMBER_LEFT || f === MEMBER_UNCONFIRMED || f === MEMBER_ABANDONED) this.departed.add(node);
    if (f === MEMBER_RETIRED) this.retired = node;
    if (f === MEMBER_JOINED) this.departed.delete(node);
    if (type === 'invoke' && (value as { readonly forever?: boolean } | null)?.forever === true)
      this.gone.add((value as { readonly node: string }).node);
    this.observeFault(event);
  }

  /** How much later than usual a timer or a lease may expire, because clocks were wrong. */
  get clockSkew(): Nanos {
    return this.clocks.spread;
  }

  /** Why the system need not respond at all, if there is a reason. */
  get reason(): string | undefined {
    return this.gone.size > 0 ? 'a node has crashed permanently' : this.reasonBesidesCrashes;
  }

  /** Like `reason`, for a system that tolerates the permanent crashes. */
  get reasonBesidesCrashes(): string | undefined {
    // A smaller cluster tolerates fewer crashes.
    const mayLackQuorum = this.retired !== undefined && this.gone.size > 0;
    return this.lasting ?? (this.departed.size > 0 || mayLackQuorum ? NOT_REJOINED : undefined);
  }

  /** A fault that was rejected, or that hit nothing, excuses nothing. */
  private observeFault(event: Op): void {
    const { injecting } = this;
    if (event.type === 'invoke') this.injecting = event;
    if (event.type === 'invoke' || injecting?.f !== event.f) return;
    this.injecting = undefined;
    if (event.error !== undefined || event.value === LEFT_OUT || event.value === 'no such file') return;
    if (destroys(event.f, 'data')) this.lasting = DAMAGED_FILES;
    this.hadDiskErrors ||= explains(event.f, 'disk-errors');
    this.clocks.observe(injecting);
  }
}
