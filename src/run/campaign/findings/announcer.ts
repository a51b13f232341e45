import type { Cause } from './causes.ts';
import type { Finding } from './findings.ts';

/** Decides when a running campaign announces a finding: once, and as soon as it is unlikely to merge with an earlier or a known one. */
export class Announcer {
  private readonly hasKnown: boolean;
  private readonly ids = new Set<string>();
  private readonly symptoms = new Set<string>();

  constructor(hasKnown: boolean) {
    this.hasKnown = hasKnown;
  }

  /** Whether to announce a finding that a run has just shown. `pending`: its cause, if that waits for a reduction. */
  onSeen(finding: Finding, pending: Cause | undefined): boolean {
    if (pending !== undefined) {
      const symptom = `${pending.subject} ${pending.symptom}`;
      const mayMerge = this.hasKnown || this.symptoms.has(symptom);
      this.symptoms.add(symptom);
      if (mayMerge) return false;
    }
    return this.isFirst(finding);
  }

  /** Whether to announce the finding to which the reduction of this cause has led. */
  onReduced(causeId: string, finding: Finding): boolean {
    const wasAnnounced = this.ids.has(causeId);
    return this.isFirst(finding) && !wasAnnounced;
  }

  private isFirst({ id, status }: Finding): boolean {
    const isFirst = !this.ids.has(id);
    this.ids.add(id);
    return isFirst && status !== 'known';
  }
}
