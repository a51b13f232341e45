import { join } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import { type ResolvedSpec, resolveSpec } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { settingName, withoutSettings } from '../../findings/drawn-settings.ts';
import { type Finding, hasEvidence } from '../../findings/finding.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import { resolveStoredSpec } from '../../run/stored-runs/resolve-stored-spec.ts';
import { registryWith } from '../../run/user-files/registry-with.ts';
import { SPEC_FILE } from '../../store/run-folder.ts';
import type { Store } from '../../store/store.ts';
import { type DecideOptions, decideFailures } from '../reduce/decide.ts';
import { isReplayable } from '../reduce/reduction-queue.ts';
import type { CampaignState } from './campaign-state.ts';

/**
 * Reduces those findings of a stored campaign that lack their evidence, and returns the findings that they have become. A finding stays as
 * it is if its run does not replay here, as when its server is missing or has changed.
 */
export async function finishReductions(
  { tally }: CampaignState,
  chosen: readonly Finding[],
  options: Omit<DecideOptions, 'mustFinish'>,
): Promise<Finding[]> {
  const { findings, specs } = tally;
  const results: Finding[] = [];
  for (const finding of chosen) {
    const { id, also, fastest } = finding;
    const spec = specs.get(fastest.testId)!;
    const isOpen = fastest.valid === false && !hasEvidence(finding) && isReplayable(spec, fastest);
    const test = isOpen ? await testOf(fastest, options.store) : undefined;
    const causes = tally.causesOf(fastest).filter((cause) => [id, ...also].includes(cause.id));
    if (test !== undefined)
      await decideFailures(findings, [{ line: { ...fastest, causes }, test }], {
        ...options,
        mustFinish: true,
      });
    const reduced = causes
      .flatMap((cause) => (test ? findings.reductionsOf(cause) : []))
      .findLast(({ cause, original }) => cause && original?.run === fastest.run);
    results.push(
      findings.of(reduced ? findings.known.findingOf(reduced) : id) ?? findings.of(causes[0]!.id)!,
    );
  }
  return results;
}

/** The test of a stored run, without the settings that were drawn for it. Undefined if it cannot be loaded here. */
async function testOf({ run, causes }: RunSummary, store: Store): Promise<ResolvedSpec | undefined> {
  if (run === undefined) return undefined;
  try {
    const { spec } = await resolveStoredSpec(join(store.folderOf(run), SPEC_FILE));
    const test: TestSpec = withoutSettings(spec, (causes?.[0]?.settings ?? []).map(settingName));
    return resolveSpec(
      { ...test, nemeses: spec.written ? test.nemeses : [], script: undefined, upgradeFrom: undefined },
      await registryWith(test),
    );
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}
