import type { Op } from '../../histories/op.ts';
import { destroys, explains } from '../../src/core/faults/kinds.ts';
import { DAMAGED_FILES, OutageExcuses } from './outage-excuses.ts';

/** The excuses of runs up to release 0.7.0, which neither waited out clock jumps nor restarted nodes after disk errors. */
export class LegacyOutageExcuses extends OutageExcuses {
  override get mayReject(): boolean {
    return this.hadDiskErrors;
  }

  protected override observeFault({ type, f }: Op): void {
    if (type !== 'invoke') return;
    if (explains(f, 'disk-errors')) this.hadDiskErrors = true;
    else if (destroys(f, 'data')) this.lasting ??= DAMAGED_FILES;
    else if (explains(f, 'late-timers')) this.lasting ??= 'a clock has jumped';
  }
}
