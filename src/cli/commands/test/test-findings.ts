// Groups the failures of `momus test` into findings, with the IDs that a campaign of the same tests gives them.

import { printable } from '../../../../histories/text/printable.ts';
import { lacksFinalReads } from '../../../core/spec/outcome.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { counted } from '../../../core/text/counts.ts';
import { type Cause, causesOf, subjectOf, systemOf } from '../../../findings/cause.ts';
import type { KnownFinding } from '../../../findings/entry.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import type { Finding } from '../../../findings/finding.ts';
import { Findings } from '../../../findings/findings.ts';
import type { RunSummary } from '../../../findings/run-summary.ts';
import { causesFromSummary } from '../../../findings/summary-causes.ts';
import { wrap } from '../../../report/layout.ts';
import type { Style } from '../../../report/style.ts';
import { type RunResult, withFurther } from '../../../run/pool/run-task.ts';
import { titleOf } from '../../../run/trials/title.ts';
import { reportsOf } from '../../../search/campaign/run-report.ts';
import { openRun } from '../../../store/recorded-run.ts';
import type { Store } from '../../../store/store.ts';
import { isCertain, untriagedTraitsOf, upstreamBugsOf } from '../../reports/finding-list.ts';
import { worstExitCode } from '../../reports/run-results.ts';

/** A test with its results. */
interface Tested {
  readonly resolved: ResolvedSpec;
  readonly results: readonly RunResult[];
}

/** The findings of some tests, compared with a known-findings file if there is one. */
export class TestFindings {
  readonly hasKnown: boolean;
  /** Whether all runs of some test were `unknown`. No known finding excuses that. */
  hasUndecidedTest = false;
  private readonly findings: Findings;
  private readonly subjects = new Set<string>();
  private readonly causes = new Map<RunResult, { spec: TestSpec; causes: readonly Cause[] }>();
  private readonly results = new Map<RunSummary, RunResult>();
  /** Whether the servers of some test never performed an operation, because they crashed while they booted. */
  private hasUnstarted = false;
  /** Whether failures ended all runs of some test before their final reads. */
  private hasUnread = false;

  constructor(known: readonly KnownFinding[] | undefined) {
    this.hasKnown = known !== undefined;
    this.findings = new Findings(known);
  }

  get all(): readonly Finding[] {
    return this.findings.all;
  }

  /** The known findings of these tests that no run has shown. */
  get unseen(): KnownFinding[] {
    return this.findings.unseen(this.subjects);
  }

  /** Adds the runs of a test that have a verdict. */
  async add({ resolved, results }: Tested, store: Store): Promise<void> {
    const testId = `${this.subjects.size} ${resolved.spec.workload}`;
    this.subjects.add(subjectOf(resolved)).add(systemOf(resolved.spec));
    this.hasUnstarted ||= resolved.kind === 'system' && results.length > 0 && results.every(failsAtOnce);
    const verdicts = withFurther(results).flatMap((one) => (one.state === 'judged' ? one.outcome.valid : []));
    this.hasUndecidedTest ||= verdicts.length > 0 && verdicts.every((valid) => valid === 'unknown');
    this.hasUnread ||=
      results.length > 0 && results.every((one) => one.state === 'judged' && lacksFinalReads(one.outcome));
    for (const [trial, result] of withFurther(results).entries()) {
      if (result.state !== 'judged' || result.outcome.valid === true) continue;
      const { outcome, run } = result;
      const line = { ...reportsOf({ testId, trial }, [{ ...result, further: [] }])[0]!.line, run };
      const history =
        outcome.valid === false && run !== undefined && (await openRun(store.folderOf(run)).history());
      const exact = history ? causesOf(resolved, outcome, history) : [];
      const causes = exact.length > 0 ? exact : causesFromSummary(line, resolved.spec, false);
      this.findings.add(line, resolved.spec, causes);
      this.causes.set(result, { spec: resolved.spec, causes });
      this.results.set(line, result);
    }
  }

  /** The smallest run that shows a finding. */
  runOf({ fastest }: Finding): RunResult {
    return this.results.get(fastest)!;
  }

  /** Whether a finding does not fail the command. */
  isAccepted({ status }: Finding): boolean {
    return this.hasKnown && status !== 'new';
  }

  /** Whether a run shows only accepted findings. */
  isKnown(result: RunResult): boolean {
    const run = this.causes.get(result);
    return (
      run !== undefined && this.findings.ofRun(run.spec, run.causes).every((one) => this.isAccepted(one))
    );
  }

  /** The exit code without the accepted findings. With `isUpdated`, all confirmed findings are accepted. A run without a verdict never is. */
  exitCode(results: readonly RunResult[], isUpdated: boolean): number {
    const failing = this.all.filter(
      (finding) => !this.isAccepted(finding) && (!isUpdated || finding.fastest.isUnconfirmed),
    );
    if (failing.some(isCertain)) return EXIT.invalid;
    const others = worstExitCode(results.filter((result) => !this.causes.has(result)));
    return others === EXIT.valid &&
      (failing.length > 0 || this.hasUnstarted || this.hasUnread || this.hasUndecidedTest)
      ? EXIT.unknown
      : others;
  }

  nameOf(finding: Finding): string {
    const result = this.runOf(finding);
    const isTrial = result.state === 'judged' && result.outcome.spec.trial !== undefined;
    return `${isTrial ? titleOf(result.outcome, true) : finding.kinds[0]} in ${finding.subject}`;
  }

  /** A line for each finding and each entry that was not seen, and the totals. */
  format({ paint, width }: Style): string {
    const line = (status: string, id: string, text: string) => {
      const head = `  ${status.padEnd(8)}  ${id}  `;
      return head + wrap(printable(text), width, ' '.repeat(head.length)).trimStart();
    };
    const statusOf = ({ status }: Finding) => (status === 'documented' ? 'allowed' : status);
    const fresh = this.all.filter((finding) => !this.isAccepted(finding)).length;
    const totals = `${counted(fresh, 'new finding')}, ${this.all.length - fresh} known`;
    return [
      fresh === 0 ? paint.green(`✓ ${totals}`) : paint.red(`✗ ${totals}`),
      ...this.all.flatMap((finding) => [
        line(statusOf(finding), finding.id, this.nameOf(finding)),
        ...[...untriagedTraitsOf(finding), ...upstreamBugsOf(finding)].map((text) =>
          line('', ' '.repeat(finding.id.length), text),
        ),
      ]),
      ...this.unseen.map(({ id, finding, reason, link }) =>
        line('not seen', id, finding ?? reason ?? link ?? ''),
      ),
      ...(this.hasUnstarted
        ? [paint.yellow('? nothing was tested: every run failed before its first operation')]
        : []),
      ...(this.hasUnread && !this.hasUnstarted
        ? [paint.yellow('? lost data may have gone unnoticed: no run of a test reached its final reads')]
        : []),
      ...(this.hasUndecidedTest
        ? [paint.yellow('? nothing was verified: every run of a test was unknown')]
        : []),
    ].join('\n');
  }
}

function failsAtOnce(result: RunResult): boolean {
  return result.state === 'judged' && result.outcome.valid === false && !result.outcome.counts.operations;
}
