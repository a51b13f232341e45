import { appendFileSync } from 'node:fs';
import type { Reporter, TestModule } from 'vitest/node';

/** Appends `PASSED FAILED SKIPPED` to the file that `MOMUS_CI_COUNTS` names. `.ci/run` adds up its lines. */
export class CountReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const file = process.env.MOMUS_CI_COUNTS;
    if (!file) return;
    const counts = (['passed', 'failed', 'skipped'] as const).map(
      (state) => modules.flatMap((module) => [...module.children.allTests(state)]).length,
    );
    appendFileSync(file, `${counts.join(' ')}\n`);
  }
}
