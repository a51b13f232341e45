// Groups the failures of `momus test` into findings, with the IDs that a campaign of the same tests gives them.

import { printable } from '../../../../histories/text/printable.ts';
import { lacksFinalReads } from '../../../core/spec/outcome.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { counted } from '../../../core/text/counts.ts';
import { causesOf } from '../../../findings/causes-of.ts';
import type { Entry } from '../../../findings/entry.ts';
import type { Finding } from '../../../findings/finding.ts';
import { Findings } from '../../../findings/findings.ts';
import { exitCodeOf, type Gate, isFailing, type RunCounts, whyUnverified } from '../../../findings/gate.ts';
import type { RunSummary } from '../../../findings/run-summary.ts';
import { subjectOf, systemOf } from '../../../findings/subject.ts';
import { causesFromSummary } from '../../../findings/summary-causes.ts';
import { wrap } from '../../../report/layout.ts';
import type { Style } from '../../../report/style.ts';
import { type RunResult, withFurther } from '../../../run/pool/run-task.ts';
import { titleOf } from '../../../run/trials/title.ts';
import type { Executor } from '../../../search/executor/chunk.ts';
import { reportsOf } from '../../../search/executor/run-report.ts';
import { decideFailures, type StoredFailure } from '../../../search/reduce/decide.ts';
import { isReplayable } from '../../../search/reduce/reduction-queue.ts';
import { openRun } from '../../../store/recorded-run.ts';
import type { Store } from '../../../store/store.ts';
import { resemblancesOf, untriagedTraitsOf, upstreamBugsOf } from '../../reports/finding-list.ts';
import { resultsOf } from '../../reports/run-results.ts';

/** A test with its results. */
interface Tested {
  readonly resolved: ResolvedSpec;
  readonly results: readonly RunResult[];
}

/** The findings of some tests, compared with a known-findings file if there is one. */
export class TestFindings {
  readonly hasKnown: boolean;
  private readonly updatesKnown: boolean;
  private readonly findings: Findings;
  private readonly subjects = new Set<string>();
  private readonly tests: RunCounts[] = [];
  private readonly failures = new Map<RunResult, StoredFailure>();
  private readonly results = new Map<string, RunResult>();
  /** Whether the servers of some test never performed an operation, because they crashed while they booted. */
  private hasUnstarted = false;

  constructor(known: readonly Entry[] | undefined, updatesKnown = false) {
    this.hasKnown = known !== undefined;
    this.updatesKnown = updatesKnown;
    this.findings = new Findings(known);
  }

  get gate(): Gate {
    const { all: findings, hasKnown, updatesKnown, tests, hasUnstarted: hasTestedNothing } = this;
    return { findings, hasKnown, updatesKnown, tests, hasTestedNothing };
  }

  get all(): readonly Finding[] {
    return this.findings.all;
  }

  /** The known findings of these tests that no run has shown. */
  get unseen(): Entry[] {
    return this.findings.unseen(this.subjects);
  }

  /** Adds the runs of a test that have a verdict. */
  async add({ resolved, results }: Tested, store: Store): Promise<void> {
    const testId = `${this.tests.length} ${resolved.spec.workload}`;
    this.subjects.add(subjectOf(resolved)).add(systemOf(resolved.spec));
    this.hasUnstarted ||= resolved.kind === 'system' && results.length > 0 && results.every(failsAtOnce);
    this.tests.push(countsOf(results));
    for (const [trial, result] of withFurther(results).entries()) {
      if (result.state !== 'judged' || result.outcome.valid === true) continue;
      const { outcome, run } = result;
      const line = { ...reportsOf({ testId, trial }, [{ ...result, further: [] }])[0]!.line, run };
      const history =
        outcome.valid === false && run !== undefined && (await openRun(store.folderOf(run)).history());
      const exact = history ? causesOf(resolved, outcome, history) : [];
      const causes = exact.length > 0 ? exact : causesFromSummary(line, resolved.spec, false);
      const failure = { line: { ...line, causes }, test: resolved };
      this.findings.add(failure.line, resolved.spec, causes, this.mayReplay(failure));
      this.failures.set(result, failure);
      this.results.set(keyOf(line), result);
    }
  }

  /** Replays the failures that an entry may cover. If the file is being updated, it also reduces the others. */
  decide(store: Store, executor: Executor, isStopped = () => false): Promise<void> {
    const failures = [...this.failures.values()].filter((one) => this.mayReplay(one));
    return decideFailures(this.findings, failures, {
      store,
      executor,
      mustFinish: this.updatesKnown,
      isStopped,
    });
  }

  /** The smallest run that shows a finding. */
  runOf({ fastest }: Finding): RunResult {
    return this.results.get(keyOf(fastest))!;
  }

  /** Whether a finding does not fail the command. */
  isAccepted(finding: Finding): boolean {
    return !isFailing(finding, this.hasKnown);
  }

  /** Whether a run shows only accepted findings. */
  isKnown(result: RunResult): boolean {
    const failure = this.failures.get(result);
    if (failure === undefined) return false;
    const own = this.findings.ofRun(failure.test.spec, failure.line.causes!, this.mayReplay(failure));
    const reduced = this.all.filter((finding) => this.runOf(finding) === result);
    return [...own, ...reduced].every((one) => this.isAccepted(one) && !one.isUndecided);
  }

  exitCode(results: readonly RunResult[]): number {
    return exitCodeOf(this.gate, results.filter((result) => !this.failures.has(result)).flatMap(resultsOf));
  }

  private mayReplay({ line, test }: StoredFailure): boolean {
    return this.hasKnown && line.valid === false && isReplayable(test.spec, line);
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
    const reason = whyUnverified(this.gate);
    const totals = `${counted(fresh, 'new finding')}, ${this.all.length - fresh} known`;
    return [
      fresh === 0 ? paint.green(`✓ ${totals}`) : paint.red(`✗ ${totals}`),
      ...this.all.flatMap((finding) => [
        line(statusOf(finding), finding.id, this.nameOf(finding)),
        ...[...untriagedTraitsOf(finding), ...resemblancesOf(finding), ...upstreamBugsOf(finding)].map(
          (text) => line('', ' '.repeat(finding.id.length), text),
        ),
      ]),
      ...this.unseen.map(({ id, finding, reason, link }) =>
        line('not seen', id, finding ?? reason ?? link ?? ''),
      ),
      ...(reason === undefined
        ? []
        : [paint.yellow(wrap(`? no verdict, because ${reason}`, width, '  ').trimStart())]),
    ].join('\n');
  }
}

/** A reduction copies the line of its run, so runs are looked up by this key. */
function keyOf({ testId, trial }: RunSummary): string {
  return `${testId} ${trial}`;
}

/** A search counts as one run, which has a verdict if one of its findings has. */
function countsOf(results: readonly RunResult[]): RunCounts {
  const judged = results.filter((result) => result.state === 'judged');
  const verdictsOf = (run: RunResult) =>
    withFurther([run]).flatMap((one) => (one.state === 'judged' ? one.outcome.valid : []));
  const invalid = judged.filter((run) => verdictsOf(run).includes(false));
  const unknown = judged.filter((run) => verdictsOf(run).every((valid) => valid === 'unknown')).length;
  return {
    runs: results.filter(({ state }) => state !== 'stopped').length,
    invalid: invalid.length,
    unknown,
    withoutFinalReads: invalid.filter(({ outcome }) => lacksFinalReads(outcome)).length,
  };
}

function failsAtOnce(result: RunResult): boolean {
  return result.state === 'judged' && result.outcome.valid === false && !result.outcome.counts.operations;
}
