import type { Thread } from '../../src/core/generator/generator.ts';
import { logScale } from '../../src/core/world/log-scale.ts';
import type { RandomStream } from '../../src/core/world/random.ts';

/** An operation on a register, without its argument. Registers are numbered from 0. */
export interface Access {
  readonly f: string;
  readonly register: number;
}

interface Register {
  readonly number: number;
  updatesLeft: number;
  isDeleted: boolean;
}

export interface RetiringOptions {
  /** The number of registers that never retire, and also of the retiring registers in use at a time. */
  readonly slots: number;
  /** Draws a function by the workload's shares, and a slot. */
  readonly draw: (random: RandomStream) => Access;
  /** The functions that `draw` can return. */
  readonly functions: readonly string[];
  /** Whether the system guarantees more than convergence. */
  readonly checksReads: boolean;
  /** Set for session-based guarantees. Each register is then deleted at most once, so that a read of null identifies the deletion that it saw. */
  readonly deletesOnce: boolean;
}

/** The share of operations on registers that never retire. Stale reads and long causal chains show best there. */
const PERMANENT_SHARE = { convergence: 0.1, reads: 0.5, sessions: 0.85 };
const UPDATES_PER_REGISTER = [2, 2, 3, 5];
const READS_FIRST = 0.75;
/** A register may retire before other nodes have seen it, so these shares of the reads and updates go to recently retired ones. */
const LATE_READS = 0.5;
const LATE_UPDATES = 0.1;
const MAX_AGE = 64;

/**
 * Spreads operations over many registers. Only a register's last updates decide whether it converges, since each write repairs
 * earlier damage. So most registers retire after a few contended updates. Clients often read before they update: that proves
 * which value the update replaced.
 */
export class RetiringRegisters {
  private readonly options: RetiringOptions;
  private readonly active = new Map<number, Register>();
  private readonly retired: Register[] = [];
  /** The update that each thread performs after its read. */
  private readonly pending = new Map<Thread, Access>();
  private count: number;
  /** If only convergence is checked, the reads before updates replace this many of the next drawn reads. */
  private extraReads = 0;

  constructor(options: RetiringOptions) {
    this.options = options;
    this.count = options.slots;
  }

  /** Returns a thread's next operation. */
  next(thread: Thread, random: RandomStream): Access {
    const { draw, functions, checksReads, deletesOnce } = this.options;
    const pending = this.pending.get(thread);
    this.pending.delete(thread);
    if (pending !== undefined) return pending;
    let drawn = draw(random);
    for (; drawn.f === 'read' && this.extraReads > 0 && !checksReads; this.extraReads--) drawn = draw(random);
    const { f, register: slot } = drawn;
    if (
      !(f === 'delete' && deletesOnce) &&
      random.chance(PERMANENT_SHARE[deletesOnce ? 'sessions' : checksReads ? 'reads' : 'convergence'])
    )
      return drawn;
    const isLate = this.retired.length > 0 && random.chance(f === 'read' ? LATE_READS : LATE_UPDATES);
    const register = isLate
      ? this.retired.at(-logScale(random, 1, this.retired.length))!
      : this.activeIn(slot, random);
    if (f === 'read') return { f, register: register.number };
    const update = this.update(f, slot, register, random);
    if (!functions.includes('read') || !(isLate || random.chance(READS_FIRST))) return update;
    this.pending.set(thread, update);
    this.extraReads++;
    return { ...update, f: 'read' };
  }

  private update(drawn: string, slot: number, register: Register, random: RandomStream): Access {
    const { functions, deletesOnce } = this.options;
    const mayDelete = functions.includes('delete') && !(deletesOnce && register.isDeleted);
    if (drawn === 'delete' && !mayDelete) {
      this.retire(slot, register);
      return this.update(drawn, slot, this.activeIn(slot, random), random);
    }
    const isLast = --register.updatesLeft <= 0;
    if (isLast) this.retire(slot, register);
    // A deletion shows in the final reads only if it is the last update.
    const f = isLast && mayDelete && random.chance(0.4) ? 'delete' : drawn;
    register.isDeleted ||= f === 'delete';
    return { f, register: register.number };
  }

  private activeIn(slot: number, random: RandomStream): Register {
    if (!this.active.has(slot))
      this.active.set(slot, {
        number: this.count++,
        updatesLeft: random.pick(UPDATES_PER_REGISTER),
        isDeleted: false,
      });
    return this.active.get(slot)!;
  }

  private retire(slot: number, register: Register): void {
    if (this.active.get(slot) !== register) return;
    this.active.delete(slot);
    if (this.retired.push(register) > MAX_AGE) this.retired.shift();
  }
}
