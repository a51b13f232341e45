import type { History } from '../../histories/history.ts';
import {
  MEMBER_ABANDONED,
  MEMBER_JOINED,
  MEMBER_LEFT,
  MEMBER_UNCONFIRMED,
} from '../../histories/member-events.ts';
import { NEMESIS, type Op } from '../../histories/op.ts';

/** Tracks the faults that healing does not undo, after which a correct system may stay unavailable. */
export class OutageExcuses {
  /** Whether a disk has failed or been full. A server may then reject requests until an operator steps in, but it must still respond. */
  hadDiskErrors = false;
  /** The nodes that have crashed permanently. */
  readonly gone = new Set<string>();
  /** The nodes that are not known to be members. */
  readonly departed = new Set<string | undefined>();
  /** The nodes that a delayed request may have removed after they joined again. */
  readonly possiblyRemoved = new Set<string | undefined>();
  private lasting: string | undefined;

  static of(history: History): OutageExcuses {
    const excuses = new OutageExcuses();
    for (let i = 0; i < history.length; i++)
      if (history.process[i] === NEMESIS) excuses.observe(history.op(i));
    return excuses;
  }

  observe({ process, type, f, value, node }: Op): void {
    if (process !== 'nemesis') return;
    if (f === MEMBER_UNCONFIRMED) this.possiblyRemoved.add(node);
    if (f === MEMBER_LEFT || f === MEMBER_UNCONFIRMED || f === MEMBER_ABANDONED) this.departed.add(node);
    if (f === MEMBER_JOINED) this.departed.delete(node);
    if (type !== 'invoke') return;
    if (f === 'disk/eio' || f === 'disk/enospc') this.hadDiskErrors = true;
    else if (f === 'disk/corrupt' || f === 'disk/bit-flip') this.lasting ??= 'a fault has damaged files';
    // A timer that was set while the clock was wrong may be hours away.
    else if (f === 'clock/step' || f === 'clock/strobe') this.lasting ??= 'a clock has jumped';
    else if ((value as { readonly forever?: boolean } | null)?.forever === true)
      this.gone.add((value as { readonly node: string }).node);
  }

  /** Why the system need not respond at all, if there is a reason. */
  get reason(): string | undefined {
    return this.gone.size > 0 ? 'a node has crashed permanently' : this.reasonBesidesCrashes;
  }

  /** Like `reason`, for a system that tolerates the permanent crashes. */
  get reasonBesidesCrashes(): string | undefined {
    return this.lasting ?? (this.departed.size > 0 ? 'a node has not rejoined the cluster' : undefined);
  }
}
