// The facts that need a campaign's resolved tests, which a reader of the store does not have.
import type { CampaignTest } from '../../core/spec/campaign/campaign.ts';
import { seedCount } from '../../core/spec/campaign/seed-plan.ts';
import { shortNemeses, shortWorkload, testArguments } from '../../core/spec/short-form.ts';
import { formatModel } from '../../core/world/system-model.ts';
import type { Finding } from '../findings/finding.ts';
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
