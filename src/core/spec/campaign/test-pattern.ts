import type { System } from '../../world/system.ts';
import type { Locate } from '../file/yaml-file.ts';
import type { TestRegistry } from '../registry.ts';
import type { SpecInput } from '../schema.ts';
import { SpecErrors } from '../spec-errors.ts';
import type { CampaignInput } from './campaign-schema.ts';

export type TestPattern = CampaignInput['exclude'][number];

/** The settings that patterns match. Before a test is resolved, the system's defaults are still missing. */
type PartialSpec = Pick<SpecInput, 'bugs' | 'workload' | 'nemeses' | 'model'> & { readonly system: string };

/** Whether a test matches every field of a pattern. */
export function fits(
  test: PartialSpec,
  pattern: TestPattern,
  assumes: System['assumes'] | undefined,
): boolean {
  const { system, bug, workload, nemesis, model } = pattern;
  const testModel = { ...assumes, ...test.model };
  return (
    (system === undefined || test.system === system) &&
    (bug === undefined || test.bugs?.includes(bug) === true) &&
    (workload === undefined || test.workload === workload) &&
    (nemesis === undefined || test.nemeses?.some(({ name }) => name === nemesis) === true) &&
    (['network', 'nodes', 'timing'] as const).every(
      (part) => model?.[part] === undefined || model[part] === testModel[part],
    )
  );
}

/** Rejects patterns that have unknown names or exclude nothing. */
export function rejectUselessPatterns(
  patterns: readonly TestPattern[],
  used: ReadonlySet<TestPattern>,
  { systems, functionTests, workloads, nemeses }: TestRegistry,
  locate: Locate,
): void {
  const mistakes = new SpecErrors(locate);
  for (const [i, pattern] of patterns.entries()) {
    const { system, workload, nemesis } = pattern;
    if (used.has(pattern)) continue;
    if (system !== undefined)
      mistakes.named('system', system, { ...systems, ...functionTests }, ['exclude', i, 'system']);
    if (workload !== undefined) mistakes.named('workload', workload, workloads, ['exclude', i, 'workload']);
    if (nemesis !== undefined) mistakes.named('nemesis', nemesis, nemeses, ['exclude', i, 'nemesis']);
    if (mistakes.none) mistakes.add(['exclude', i], 'excludes nothing: no test of the matrix matches');
  }
  if (!mistakes.none) mistakes.throwAll();
}
