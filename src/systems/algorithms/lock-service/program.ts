import type { Nanos } from '../../../core/world/nanos.ts';
import type { NodeContext } from '../../../core/world/node-program.ts';
import { propose } from '../shared/multi-paxos/leader.ts';
import type { Message } from '../shared/multi-paxos/messages.ts';
import { MultiPaxosProgram } from '../shared/multi-paxos/program.ts';
import { Locks } from './locks.ts';
import type { Settings } from './settings.ts';

/** The number of expiry checks per lease duration. */
const CHECKS_PER_LEASE = 8;

/** A replica of the locks. The leader expires leases through commands in the log, so that all replicas agree. */
export class LockServiceProgram extends MultiPaxosProgram {
  private readonly locks: Locks;
  private readonly lease: Nanos;

  constructor(context: NodeContext<Message>, settings: Settings, bugs: ReadonlySet<string>) {
    // Leases need the monotonic clock: a wall clock that jumps forward ends them early.
    const clock = () => (bugs.has('lease-by-wall-clock') ? context.wallClock() : context.monotonic());
    const machine = new Locks(clock, bugs);
    super(context, { settings, bugs: new Set(), machine });
    this.locks = machine;
    this.lease = settings['lock-lease'];
  }

  override onStart(): void {
    super.onStart();
    this.scheduleExpiryCheck();
  }

  override onTimer(name: string): void {
    if (name !== 'leases') {
      super.onTimer(name);
      return;
    }
    this.scheduleExpiryCheck();
    if (!this.leads()) return;
    for (const { key, token } of this.locks.overdue(this.lease)) {
      // The token serves as the sequence number, so a duplicate proposal cannot expire a later acquisition.
      const operation = { f: 'expire', key, value: token };
      propose(this.node, { type: 'command', client: `lease of ${key}`, sequence: token, operation }, null);
    }
  }

  private scheduleExpiryCheck(): void {
    this.node.context.setTimer('leases', Math.floor(this.lease / CHECKS_PER_LEASE));
  }
}
