import { UsageError } from '../../core/errors/usage-error.ts';
import type { Campaign, CampaignTest } from '../../core/spec/campaign/campaign.ts';
import { endless, seedRange } from '../../core/spec/campaign/seed-plan.ts';
import { parametersIn } from '../../core/spec/settings/typed-text.ts';
import { didYouMean } from '../../core/text/did-you-mean.ts';
import { MINUTE, parseDuration } from '../../core/world/nanos.ts';
import { worldsOf } from '../../core/world/system.ts';
import { programsOf } from '../../run/judging/judge.ts';
import { registry } from '../../run/registry.ts';
import { registryWithAll } from '../../run/user-files/registry-with.ts';
import { versionsOf, whyUnsupported } from '../../run/worlds/upgrades.ts';
import { generalCampaign, nameOf, seriesOf } from '../../search/campaign/general/general-campaign.ts';
import { UPGRADES } from '../../search/campaign/general/scenarios.ts';
import { deployed } from '../../search/campaign/general/subject.ts';
import { readLearned } from '../../search/campaign/learned/learned.ts';
import { isFile } from '../../store/plain-file.ts';
import { isOlder } from '../../worlds/local/npm-packages.ts';
import { versionOf } from '../../worlds/local/programs/version.ts';
import type { CampaignFlags } from './flags.ts';
import { readCount } from './read-count.ts';

const DEFAULT_BUDGET = 10 * MINUTE;
const MAX_FIRST_SEED = 1e12;

/** Whether the argument of `momus campaign` names a system (built in, or a module) rather than a campaign file. */
export function namesServer(argument: string): boolean {
  return /\.[cm]?[jt]s$/.test(argument) || (Object.hasOwn(registry.systems, argument) && !isFile(argument));
}

/** Throws a `UsageError` with a suggestion if the argument is not a file but resembles the name of a server. */
export function rejectMistypedServer(argument: string): void {
  const servers = Object.values(registry.systems).filter((system) => worldsOf(system).includes('virtual'));
  const similar = servers.filter(
    ({ name }) => name.includes(argument) || didYouMean(argument, [name]) !== '',
  );
  if (isFile(argument) || /[./]/.test(argument) || similar.length === 0) return;
  const names = similar.map(({ name }) => `"${name}"`).join(' or ');
  throw new UsageError(`${argument}: no such campaign file or server (did you mean ${names}?)`);
}

/**
 * Builds the general campaign of a server, which covers all its workloads and variants, from the flags. Rejects with a
 * `UsageError`.
 */
export async function readGeneralCampaign(system: string, flags: CampaignFlags): Promise<Campaign> {
  const first = readCount(flags.seed ?? '1', '--seed', MAX_FIRST_SEED);
  const count = flags.seeds === undefined ? undefined : readCount(flags.seeds, '--seeds');
  const defaultBudget = count === undefined ? DEFAULT_BUDGET : undefined;
  const named = [{ system }, ...(flags.workload ?? []).map((workload) => ({ system, workload }))];
  const parameters = parametersIn(flags.param ?? []);
  const options = {
    system,
    parameters,
    workloads: flags.workload,
    nodes: flags.nodes === undefined ? undefined : readSizes(flags.nodes),
    keepsConfig: flags.keepConfig,
    upgradeFrom: flags.upgradeFrom,
    seeds: count === undefined ? endless(first) : seedRange(first, first + count - 1),
    time: flags.budget === undefined ? defaultBudget : parseDuration(flags.budget, '--budget'),
  };
  // By default, a campaign continues with the seeds after those of its predecessor.
  const continues = flags.seed === undefined && count === undefined;
  const next = continues ? readLearned(flags.store, seriesOf(options))?.nextSeed : undefined;
  const seeds = next === undefined ? options.seeds : endless(next);
  const campaign = generalCampaign(await registryWithAll(named), { ...options, seeds });
  const reasons = campaign.tests.map((test) => whyTooOld(test) ?? whyNoUpgrade(test, flags.upgradeFrom));
  const tests = campaign.tests.filter((_, i) => !reasons[i]);
  if (tests.length === 0) throw new UsageError(`${system}: ${reasons[0]}`);
  if (flags.upgradeFrom !== undefined) requireUpgrade(tests, flags.upgradeFrom);
  const omitted = campaign.tests.flatMap((test, i) =>
    reasons[i] ? `${variantOf(test, parameters)}: ${reasons[i]}` : [],
  );
  return { ...campaign, name: nameOf(options), tests, omitted: [...new Set(omitted)] };
}

/** Parses the value of `--nodes`. The result is sorted, since it names the campaign. */
function readSizes(text: string): number[] {
  return [...new Set(text.split(',').map((size) => readCount(size, '--nodes')))].sort((a, b) => a - b);
}

/** Names a test's variant by the parameters that the user has not given. */
function variantOf({ resolved: { spec } }: CampaignTest, given: object): string {
  const parameters = Object.entries(spec.systemParameters).filter(([name]) => !Object.hasOwn(given, name));
  return parameters.map((pair) => pair.join('=')).join(' ') || 'the default variant';
}

function whyNoUpgrade({ resolved: test }: CampaignTest, upgradeFrom: string | undefined): string | undefined {
  if (upgradeFrom === undefined || test.kind !== 'system') return undefined;
  return whyUnsupported(test, deployed(test).deployment, upgradeFrom);
}

/** Throws a `UsageError` before the first run if the campaign would test no upgrade. */
function requireUpgrade(tests: readonly CampaignTest[], upgradeFrom: string): void {
  const test = tests.find(({ scenarios }) => scenarios?.has(UPGRADES))?.resolved;
  if (test?.kind !== 'system')
    throw new UsageError(
      '--upgrade-from needs a system whose nodes may restart, and a workload other than compare',
    );
  versionsOf({ ...test, spec: { ...test.spec, upgradeFrom } }, deployed(test).deployment);
}

/**
 * Returns why the installed server is too old for this variant. Returns undefined if it is new enough, or if its version
 * is unknown.
 */
function whyTooOld({ resolved }: CampaignTest): string | undefined {
  for (const program of resolved.kind === 'system' ? programsOf(resolved) : []) {
    if (program.since === undefined) continue;
    const version = versionOf(program);
    if (version !== '' && isOlder(version, program.since))
      return `these parameters need ${program.binary} ${program.since} or newer, but its version is ${version}`;
  }
  return undefined;
}

/** Throws a `UsageError` for a flag that applies only to the general campaign of a server. */
export function rejectServerFlags(flags: CampaignFlags): void {
  const flag = (['seed', 'workload', 'param', 'nodes', 'keepConfig', 'upgradeFrom'] as const).find(
    (name) => flags[name] !== undefined,
  );
  if (flag !== undefined)
    throw new UsageError(
      `--${flag.replace(/[A-Z]/, '-$&').toLowerCase()}: applies only to a campaign for a server, as in momus campaign etcd`,
    );
}
