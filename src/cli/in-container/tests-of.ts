import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { readCampaignFile } from '../../core/spec/campaign/campaign-file.ts';
import { readSpecFile } from '../../core/spec/file/read-spec.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import type { SpecInput } from '../../core/spec/schema.ts';
import { registry } from '../../run/registry.ts';
import { savedSpecs } from '../../run/stored-runs/saved-specs.ts';
import { registryWithAll } from '../../run/user-files/registry-with.ts';
import { isFile } from '../../store/plain-file.ts';
import { SPEC_FILE } from '../../store/run-folder.ts';
import { Store } from '../../store/store.ts';
import { openSaved } from '../commands/replay/open-spec.ts';
import { chosenTests } from '../commands/test/chosen-tests.ts';
import { readTest } from '../commands/test/test-input.ts';
import { namesServer, readGeneralCampaign } from '../flags/general-campaign.ts';
import type { TestFlags } from '../flags/test-flags.ts';

/** A test as a command line or file names it, before any user code is loaded. */
export interface NamedTest extends Pick<SpecInput, 'system' | 'traced'> {
  readonly world?: string | undefined;
}

/** Resolves the tests that a command would run. Rejects with a `UsageError`, as the command would. */
export async function resolvedTests(command: Command): Promise<ResolvedSpec[]> {
  const campaign = campaignOf(command);
  if (campaign !== undefined) {
    const { tests } = namesServer(campaign)
      ? await readGeneralCampaign(campaign, command.opts())
      : await readCampaignFile(campaign, registryWithAll);
    return tests.map(({ resolved }) => resolved);
  }
  if (isTest(command)) {
    const flags = command.opts<TestFlags>();
    const resolved = await readTest(command.args[0], flags);
    if (resolved.kind === 'system' || flags.spec !== undefined) return [resolved];
    return chosenTests(resolved, flags).map((test) => test.resolved);
  }
  return readIgnoringErrors(specFilesOf(command), async (file) => (await openSaved(file)).resolved);
}

/** Lists the tests that a command names, without loading user code. Rejects with a `UsageError`. */
export async function namedTests(command: Command): Promise<NamedTest[]> {
  const campaign = campaignOf(command);
  if (campaign !== undefined)
    return namesServer(campaign) ? [{ system: campaign, world: 'virtual' }] : namedInCampaign(campaign);
  if (!isTest(command))
    return readIgnoringErrors(specFilesOf(command), async (file) => readSpecFile(file).data);
  const { spec, world } = command.opts<TestFlags>();
  const data: NamedTest = spec === undefined ? {} : readSpecFile(spec).data;
  return [{ ...data, system: command.args[0] ?? data.system, world: world ?? data.world }];
}

/** Finds the worlds that the text of a test or campaign mentions, as in `world: 'virtual'`. */
export function worldsIn(text: string): string[] {
  return [...text.matchAll(/\bworld: *['"]?(sim|virtual|linux|running)\b/g)].map(([, world]) => world!);
}

async function namedInCampaign(file: string): Promise<NamedTest[]> {
  let named: readonly NamedTest[] = [];
  // Capture the tests when the campaign reader requests their registry. The reader then fails for lack of the user's systems,
  // which is ignored.
  await readCampaignFile(file, async (tests) => {
    named = tests;
    return { ...registry, functionTests: {} };
  }).catch(() => {});
  if (named.length === 0) return [];
  const worlds = [undefined, ...worldsIn(readFileSync(file, 'utf8'))];
  return named.flatMap(({ system }) => worlds.map((world) => ({ system, world })));
}

function isTest(command: Command): boolean {
  return command.name() === 'test' && command.parent?.name() !== 'maelstrom';
}

/** Returns the campaign that the command runs locally. With `--queue` it returns undefined, because workers perform the runs. */
function campaignOf(command: Command): string | undefined {
  return command.name() === 'campaign' && command.opts().queue === undefined ? command.args[0] : undefined;
}

function specFilesOf(command: Command): string[] {
  const [first = ''] = command.args;
  if (command.name() === 'regress') return savedSpecs(first);
  if (command.registeredArguments[0]?.name() !== 'run') return [];
  return [isFile(first) ? first : join(new Store(command.opts().store).find(first), SPEC_FILE)];
}

/** Reads the files and skips unreadable ones, so that one broken spec does not block the rest. */
async function readIgnoringErrors<T>(
  files: readonly string[],
  read: (file: string) => Promise<T>,
): Promise<T[]> {
  const results = await Promise.allSettled(files.map(read));
  return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
}
