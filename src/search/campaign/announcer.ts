import { type Cause, dependsOnFaults } from '../../findings/cause.ts';
import type { Finding } from '../../findings/finding.ts';
import type { KnownBugs } from '../../findings/known.ts';
import { explainingKeys } from '../../findings/symptom.ts';

/** Decides when a running campaign announces a finding: once, and as soon as it is unlikely to merge with an earlier or known finding. */
export class Announcer {
  private readonly known: Pick<KnownBugs, 'accepted'>;
  private readonly ids = new Set<string>();
  /** The symptoms that were announced before their judgement, until a judgement has given one of them its final ID. */
  private readonly provisional = new Set<string>();
  private readonly symptoms = new Set<string>();

  constructor(known: Pick<KnownBugs, 'accepted'>) {
    this.known = known;
  }

  /** Whether to announce a finding that a run has just shown. `pending` is the finding's cause, if that still awaits its judgement. */
  onSeen(finding: Finding, pending: Cause | undefined): boolean {
    if (pending !== undefined && dependsOnFaults(pending)) {
      const keys = keysOf(pending);
      if (this.known.accepted(pending).length > 0 || keys.some((key) => this.symptoms.has(key))) return false;
      this.symptoms.add(keys.at(-1)!);
      this.provisional.add(keys.at(-1)!);
    }
    return this.isFirst(finding);
  }

  /** Whether to announce the finding to which the judgement of this cause has led. */
  onReduced(cause: Cause, finding: Finding): boolean {
    const key = keysOf(cause).at(-1)!;
    this.symptoms.add(key);
    const wasAnnounced = this.provisional.delete(key);
    return this.isFirst(finding) && !wasAnnounced;
  }

  private isFirst({ id, status }: Finding): boolean {
    if (status === 'known' || this.ids.has(id)) return false;
    this.ids.add(id);
    return true;
  }
}

function keysOf({ subject, symptom }: Cause): string[] {
  return explainingKeys(symptom).map((key) => `${subject} ${key}`);
}
