import { resolveSpec } from '../../core/spec/resolve.ts';
import { shownRun } from '../../report/html/shown-run.ts';
import { VERSION } from '../../version.ts';
import { judge } from '../judging/judge.ts';
import { performTest } from '../perform/perform-test.ts';
import { registryWith } from '../user-files/registry-with.ts';
import { type PackedRun, pageFor } from './packed-run.ts';
import type { NewRun } from './page-task.ts';

/** Runs a test only to show it on a page, without storing the run. */
export async function newRun({ spec, title }: NewRun, momus: string): Promise<PackedRun> {
  const resolved = resolveSpec(spec, await registryWith(spec));
  const page = pageFor(resolved);
  const performed = await performTest(resolved, { onHappening: page.trace.onHappening, states: true });
  const outcome = judge(resolved, performed);
  const versions = [
    ['momus', VERSION],
    ['node', process.version],
  ] as const;
  const shown = shownRun(resolved, outcome, performed.history, { momus, run: undefined, versions });
  return { title, packed: page.pack({ ...shown, title }) };
}
