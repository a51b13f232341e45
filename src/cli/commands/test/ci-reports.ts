// `--known`, `--update-known`, `--junit` and `--sarif` of `momus test`, and the reports of a GitHub workflow.

import { counted } from '../../../core/text/counts.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { hasUnknownTest } from '../../../findings/gate.ts';
import { type RunResult, withFurther } from '../../../run/pool/run-task.ts';
import type { Store } from '../../../store/store.ts';
import { knownFindingsOf, updateKnownFindings } from '../../flags/known-findings.ts';
import { replayFailures } from '../../flags/replay-failures.ts';
import type { TestFlags } from '../../flags/test-flags.ts';
import { writeReports } from '../../reports/write-reports.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { TestFindings } from './test-findings.ts';
import { type FinishedTest, testSuite } from './test-suite.ts';

export type CiFlags = Partial<Pick<TestFlags, 'known' | 'updateKnown' | 'junit' | 'sarif' | 'json'>>;

/** Compares the failures of a command with the known findings, and writes its machine-readable reports. */
export class CiReports {
  private readonly flags: CiFlags;
  private readonly findings: TestFindings;
  private isInterrupted = false;

  /** Reads the known-findings file, so that a mistake in it is reported before any run. Throws a `UsageError`. */
  constructor(flags: CiFlags) {
    this.flags = flags;
    this.findings = new TestFindings(knownFindingsOf(flags), flags.updateKnown !== undefined);
  }

  /** Groups the failures of the tests. Returns the tests with their `isKnown`. */
  async add(
    tests: readonly FinishedTest[],
    store: Store,
    isInterrupted: boolean,
    terminal: Terminal,
  ): Promise<FinishedTest[]> {
    const { findings } = this;
    for (const test of tests) await findings.add(test, store);
    this.isInterrupted =
      isInterrupted ||
      (findings.hasKnown &&
        (await replayFailures(
          (executor, isStopped) => findings.decide(store, executor, isStopped),
          terminal,
        )));
    return tests.map((test) => ({ ...test, isKnown: (result: RunResult) => this.findings.isKnown(result) }));
  }

  /** Writes the reports. Returns the exit code if the known findings decide it. */
  async finish(tests: readonly FinishedTest[], terminal: Terminal): Promise<number | undefined> {
    const { flags, findings, isInterrupted } = this;
    // Standard output must stay JSON.
    const out = flags.json ? terminal.err : terminal.out;
    if (findings.hasKnown)
      out(`\n${findings.format({ ...terminal, paint: flags.json ? terminal.paintErr : terminal.paint })}`);
    writeReports(
      testSuite(tests, findings, isInterrupted),
      flags,
      flags.json ? { ...terminal, out() {} } : terminal,
    );
    if (isInterrupted) return EXIT.interrupted;
    if (flags.updateKnown !== undefined) {
      const added = await updateKnownFindings(flags.updateKnown, findings.all, hasUnknownTest(findings.gate));
      terminal.err(`added ${counted(added, 'finding')} to ${flags.updateKnown}`);
    }
    const results = withFurther(tests.flatMap((test) => test.results));
    return findings.hasKnown ? findings.exitCode(results) : undefined;
  }
}
