// The facts that need a campaign's resolved tests, which a reader of the store does not have.
import { basename } from 'node:path';
import type { CampaignTest } from '../../core/spec/campaign/campaign.ts';
import { seedCount } from '../../core/spec/campaign/seed-plan.ts';
import { shortNemeses, shortWorkload, testArguments } from '../../core/spec/short-form.ts';
import { formatModel } from '../../core/world/system-model.ts';
import { subjectOf, systemOf } from '../findings/causes.ts';
import type { Finding } from '../findings/finding.ts';
import { serverVersionOf } from '../findings/upstream.ts';
import type { Occurrence, TestLabel } from './campaign-state.ts';

export function labelOf({ resolved, seeds }: CampaignTest): TestLabel {
  const model = formatModel(resolved.spec.model);
  return {
    workload: shortWorkload(resolved),
    nemeses: shortNemeses(resolved),
    model,
    ...(resolved.kind === 'system' &&
      model !== formatModel(resolved.system.assumes) && { hasOwnModel: true }),
    ...(Number.isFinite(seedCount(seeds)) && { seeds: seedCount(seeds) }),
  };
}

/** The systems with their parameters, as findings name them. */
export function subjectsOf(tests: readonly CampaignTest[]): string[] {
  return [...new Set(tests.flatMap(({ resolved }) => [subjectOf(resolved), systemOf(resolved.spec)]))];
}

/** The servers that have these findings, with their versions. `tests` are by ID. */
export function versionsIn(findings: readonly Finding[], tests: ReadonlyMap<string, CampaignTest>): string[] {
  const failed = new Set(findings.map(({ fastest }) => tests.get(fastest.testId)!.resolved));
  const named = [...failed].flatMap((test) => {
    const version = serverVersionOf(test);
    return version === undefined ? [] : `${basename(test.spec.system)} ${version}`;
  });
  return [...new Set(named)].sort();
}

/** `test` is the test of the finding's fastest run. */
export function occurrenceOf(finding: Finding, { resolved, draw }: CampaignTest): Occurrence {
  const { id, also, count, status, smallest, fastest } = finding;
  if (smallest !== undefined) return { id, also, count, status };
  const { seed } = fastest;
  const test = draw?.(seed) ?? resolved;
  return {
    id,
    also,
    count,
    status,
    replay: testArguments({ ...test, spec: { ...test.spec, seed } }).join(' '),
  };
}
