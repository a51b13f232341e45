import type { Cause } from './causes.ts';
import type { Finding, Findings } from './findings.ts';

/**
 * Decides when a running campaign announces a finding: once, and as soon as it is unlikely to merge with an earlier or known
 * finding.
 */
export class Announcer {
  private readonly findings: Pick<Findings, 'mayBeKnown'>;
  private readonly ids = new Set<string>();
  private readonly symptoms = new Set<string>();

  constructor(findings: Pick<Findings, 'mayBeKnown'>) {
    this.findings = findings;
  }

  /** Whether to announce a finding that a run has just shown. `pending` is the finding's cause, if that still awaits reduction. */
  onSeen(finding: Finding, pending: Cause | undefined): boolean {
    if (pending !== undefined) {
      const symptom = `${pending.subject} ${pending.symptom}`;
      const mayMerge = this.findings.mayBeKnown(pending) || this.symptoms.has(symptom);
      this.symptoms.add(symptom);
      if (mayMerge) return false;
    }
    return this.isFirst(finding);
  }

  /** Whether to announce the finding that resulted from reducing this cause. */
  onReduced(causeId: string, finding: Finding): boolean {
    const wasAnnounced = this.ids.has(causeId);
    return this.isFirst(finding) && !wasAnnounced;
  }

  private isFirst({ id, status }: Finding): boolean {
    if (status === 'known' || this.ids.has(id)) return false;
    this.ids.add(id);
    return true;
  }
}
