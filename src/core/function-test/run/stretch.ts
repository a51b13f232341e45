import type { Op } from '../../../../histories/op.ts';
import { killsProcess } from '../../faults/kinds.ts';
import type { Hosts } from './hosts.ts';
import { TESTER } from './tester.ts';

/** Lengthens the load of a test. A test with its own loop instead of `clients(...)` gets a slow clock from the first crash on. */
export class Stretch {
  private readonly factor: number;
  private readonly hosts: () => Hosts;
  private hasClients = false;
  private hasCrashed = false;

  constructor(factor: number, hosts: () => Hosts) {
    this.factor = factor;
    this.hosts = hosts;
  }

  /** Returns the factor for a call of `clients(...)`. */
  readonly ofClients = (): number => {
    this.hasClients = true;
    if (this.hasCrashed) this.adjustClock();
    return this.factor;
  };

  onEvent({ process, f }: Op): void {
    if (process !== 'nemesis' || this.hasClients) return;
    this.hasCrashed ||= killsProcess(f);
    // Healing resets the clock.
    if (this.hasCrashed) this.adjustClock();
  }

  private adjustClock(): void {
    const hosts = this.hosts();
    const ppm = this.hasClients ? 0 : Math.round(1e6 / this.factor) - 1e6;
    hosts.after(0, () => void hosts.asWorld().inject({ kind: 'clock/drift', node: TESTER, ppm }));
  }
}
