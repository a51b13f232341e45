import type { Op } from '../../../histories/op.ts';

/** Tracks whether a function test verified anything after its last fault. */
export class LastFault {
  /** The earliest fault after which nothing was verified: `process/kill on db`. */
  unchecked: string | undefined;
  /** Whether the test's source has checks that pass unreported. Called only if a fault seems unchecked. */
  mayCheckUnseen: () => boolean = () => false;
  private hasOperation = false;
  private isBlind = false;

  /** Records a fault. Only the first fault of a `faults(...)` call counts, since the test cannot know which is the last. */
  onFault(description: string): void {
    this.hasOperation = false;
    if (!this.isBlind) this.unchecked ??= description;
  }

  observe({ process, type }: Op): void {
    this.hasOperation ||= process !== 'nemesis' && type === 'ok';
  }

  /** The test evaluated an assertion or an invariant, or ran a program that can fail it. */
  onVerification(): void {
    this.unchecked = undefined;
  }

  /** The test ran a checker, which knows about a fault only from later operations. */
  onCheck(): void {
    if (this.hasOperation) this.onVerification();
  }

  /** The test can verify something without Momus noticing, so no fault is known to be unchecked. */
  onHiddenVerification(): void {
    this.isBlind = true;
    this.onVerification();
  }
}
