import type { Op } from '../../../histories/op.ts';

/** Tracks whether a function test verified anything after its last fault. */
export class LastFault {
  /** The earliest fault after which nothing was verified, such as `process/kill on db`. */
  unchecked: string | undefined;
  /** Whether the test's source has checks that Momus would not see pass. It reads files, so call it only if needed. */
  mayHaveHiddenChecks: () => boolean = () => false;
  /** Whether the source of the test function has an assertion, or a helper has run an assertion after a successful operation. */
  hasAssertion = false;
  /** Whether an assertion, an invariant or a checker has run. */
  hasVerified = false;
  private hasOperation = false;
  private hadAnyOperation = false;
  private hasHiddenChecks = false;

  /** Records a fault. Only the first fault of a `faults(...)` call counts, since the test cannot know which fault is the last. */
  onFault(description: string): void {
    this.hasOperation = false;
    if (!this.hasHiddenChecks) this.unchecked ??= description;
  }

  observe({ process, type }: Op): void {
    if (process === 'nemesis' || type !== 'ok') return;
    this.hasOperation = true;
    this.hadAnyOperation = true;
  }

  /** Called when the test evaluates an assertion. Before the first operation, it can only check the setup. */
  onAssertion(): void {
    this.hasAssertion ||= this.hadAnyOperation;
    this.onVerification();
  }

  /** Called when the test evaluates an assertion or an invariant. */
  onVerification(): void {
    this.hasVerified = true;
    this.unchecked = undefined;
  }

  /** Called when the test runs a program, which may be its verifier. */
  onProgram(): void {
    this.unchecked = undefined;
  }

  /**
   * Called when the test runs a checker. That counts only if an operation has succeeded since the fault, because
   * checkers see nothing else.
   */
  onCheck(): void {
    if (this.hasOperation) this.onVerification();
  }

  /** Called if the test can verify something without Momus noticing. From then on, no fault is reported as unchecked. */
  onHiddenVerification(): void {
    this.hasHiddenChecks = true;
    this.onVerification();
  }
}
