import { appendFileSync } from 'node:fs';
import type { Reporter, TestCase, TestModule, Vitest } from 'vitest/node';
import { describeSelection, type Selection } from './gate.ts';
import { judgeSkips, LINUX, REQUIREMENTS, TRACING } from './requirements.ts';

interface SummaryOptions {
  /** The number of files that `npm test` or the gate leaves out. */
  readonly slowFiles: number;
  /** Whether only the quick tests run. They skip for lack of a kernel feature, but never of a program. */
  readonly isQuick: boolean;
  readonly isNightly: boolean;
  /** The paths of the test files that the nightly tier does not load. */
  readonly outsideNightly: ReadonlySet<string>;
  /** Only in the gate. */
  readonly selection: Selection | undefined;
}

/**
 * Says at the end of a run which tests did not run, and why. `.ci/run` sets three variables. With `MOMUS_CI=installs`, a skipped test fails the run.
 * `PASSED FAILED SKIPPED NIGHTLY` is appended to the file `MOMUS_CI_COUNTS`, and `SECONDS PATH` for each test file to `MOMUS_CI_TIMES`.
 */
export class SummaryReporter implements Reporter {
  private readonly options: SummaryOptions;
  private vitest!: Vitest;

  constructor(options: SummaryOptions) {
    this.options = options;
  }

  onInit(vitest: Vitest): void {
    this.vitest = vitest;
  }

  onTestRunEnd(modules: readonly TestModule[], _errors: unknown, end: string): void {
    if (end === 'interrupted') return;
    const having = (state: 'passed' | 'failed' | 'skipped') =>
      modules.flatMap((module) => [...module.children.allTests(state)]);
    const notRun = having('skipped').filter((test) => this.wasSelected(test));
    const nightly = notRun.filter((test) => this.isLeftToNightly(test));
    const skipped = notRun.filter((test) => !this.isLeftToNightly(test));

    const { slowFiles, selection } = this.options;
    if (selection !== undefined) console.log(describeSelection(selection));
    if (slowFiles > 0) console.log(`Left out: ${slowFiles} slow files (npm run test:all)`);
    if (nightly.length > 0) console.log(`Left out: ${nightly.length} nightly tests (npm run test:nightly)`);
    const orphans = nightly.filter(
      ({ tags, module }) =>
        tags.includes('nightly') && this.options.outsideNightly.has(module.relativeModuleId),
    );
    if (orphans.length > 0) {
      process.exitCode = 1;
      printTests(
        'FAILED: the nightly tier does not load the files of these tests; see tagsIn in test/suite/tags.ts:',
        orphans,
      );
    }
    const foreign = skipped.filter(({ tags }) => tags.includes('other-machine'));
    if (foreign.length > 0)
      printTests(
        `${foreign.length} skipped, because they need another Node.js or the machine that stored their run:`,
        foreign,
      );
    const unmet = skipped.filter((test) => !foreign.includes(test));
    if (unmet.length > 0) {
      const { lacking, failed } = judgeSkips(
        unmet,
        this.options.isQuick ? [LINUX, TRACING] : REQUIREMENTS,
        process.env.MOMUS_CI === 'installs',
      );
      const excused = unmet.filter((test) => !failed.includes(test));
      if (excused.length > 0) printTests(`${excused.length} skipped:`, excused);
      if (failed.length > 0) {
        process.exitCode = 1;
        printTests(
          `FAILED: in CI as root, a test may skip only with the needs-* tag of a missing feature. ${failed.length} skipped:`,
          failed,
        );
      }
      if (lacking.length > 0) console.log(`This machine lacks: ${lacking.join('; ')}`);
    }

    const counts = [having('passed'), having('failed'), skipped, nightly].map(({ length }) => length);
    if (process.env.MOMUS_CI_COUNTS) appendFileSync(process.env.MOMUS_CI_COUNTS, `${counts.join(' ')}\n`);
    if (process.env.MOMUS_CI_TIMES)
      appendFileSync(process.env.MOMUS_CI_TIMES, modules.map(timeLine).join(''));
  }

  private isLeftToNightly({ tags }: TestCase): boolean {
    if (tags.includes('arm64')) return process.arch !== 'arm64';
    return tags.includes('nightly') && !this.options.isNightly;
  }

  /** False for tests that a filter leaves out, and for those after a failed hook, which vitest reports as a failure. */
  private wasSelected(test: TestCase): boolean {
    for (let { parent } = test; parent.type === 'suite'; parent = parent.parent)
      if (parent.errors().length > 0) return false;
    if (test.module.errors().length > 0) return false;
    const { tagsFilter = [], testNamePattern } = this.vitest.config;
    const isWanted = (filter: string) => filter.split(/\s*\|\|\s*/).some((tag) => test.tags.includes(tag));
    return (
      tagsFilter.every(isWanted) && (testNamePattern?.test(test.fullName.replaceAll(' > ', ' ')) ?? true)
    );
  }
}

function printTests(title: string, tests: readonly TestCase[]): void {
  console.log(title);
  for (const test of tests) console.log(`  ${test.module.relativeModuleId} > ${test.fullName}`);
}

/** The wall time of a file, including its imports. */
function timeLine(module: TestModule): string {
  const { collectDuration, duration } = module.diagnostic();
  return `${((collectDuration + duration) / 1e3).toFixed(1).padStart(7)} ${module.relativeModuleId}\n`;
}
