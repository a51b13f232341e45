import { createHash } from 'node:crypto';
import { basename, relative } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { Campaign, CampaignTest } from '../../../core/spec/campaign/campaign.ts';
import { type SeedPlan, seedAt } from '../../../core/spec/campaign/seed-plan.ts';
import { testIdOf } from '../../../core/spec/campaign/test-id.ts';
import type { Registry } from '../../../core/spec/registry.ts';
import { resolveSpec, type SystemTest } from '../../../core/spec/resolve.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { own } from '../../../core/world/own.ts';
import { ownSettings } from '../../../core/world/server-parameters.ts';
import { worldsOf } from '../../../core/world/system.ts';
import { isPath } from '../../../run/user-files/user-module.ts';
import { FailoverProbe } from './failover-probe.ts';
import { generalTest } from './general-test.ts';
import { deployed, isCluster, orRejection } from './subject.ts';

/** The first variant is the most productive, such as the strictest isolation level. It gets this many times the work of another. */
const FIRST_WEIGHT = 3;

type Variant = Readonly<Record<string, string>>;

export interface GeneralOptions {
  /** The name or the file of a system of servers. */
  readonly system: string;
  /** Parameters of every run. They take precedence over variants and tunables. */
  readonly parameters: Readonly<Record<string, string>>;
  /** Default: all that the system serves. */
  readonly workloads?: readonly string[] | undefined;
  /** Whether every run has only `parameters` and the system's defaults, without variants and drawn settings. */
  readonly keepsConfig?: boolean | undefined;
  /** The cluster sizes. Default: all that the system permits, up to seven nodes in a group. */
  readonly nodes?: readonly number[] | undefined;
  /** The directory of the previous release. */
  readonly upgradeFrom?: string | undefined;
  readonly seeds: SeedPlan;
  /** Real time after which no further run begins. */
  readonly time?: Nanos | undefined;
}

/**
 * The general campaign of a server: one test for each workload and variant, whose runs are drawn from their seeds. Throws a `UsageError` if the
 * system has no servers that run in virtual time.
 */
export function generalCampaign(known: Registry, options: GeneralOptions): Campaign {
  const { system: name, seeds, time, upgradeFrom, keepsConfig, nodes } = options;
  const system = own(known.systems, name);
  if (system === undefined) throw notServers(name);
  if (!worldsOf(system).includes('virtual'))
    throw new UsageError(
      `${name} has no general campaign, which needs the world virtual; if it is your own server module, add 'virtual' to its \`worlds\`, and otherwise list it in a campaign file`,
    );
  const { tunables: _, ...untuned } = system;
  const registry = keepsConfig ? { ...known, systems: { ...known.systems, [name]: untuned } } : known;
  const forUpgrades = Object.entries(system.parameters).flatMap(([key, { defaultInUpgrades }]) =>
    upgradeFrom && defaultInUpgrades && !keepsConfig ? [[key, defaultInUpgrades] as const] : [],
  );
  const parameters = { ...Object.fromEntries(forUpgrades), ...options.parameters };
  const variants = keepsConfig ? [{}] : variantsFor(system.variants ?? [], parameters);
  const workloads = options.workloads ?? Object.keys(system.serves);
  const tests = new Map<string, CampaignTest>();
  // Not every variant need support every workload and size, but each that the user has named needs some variant.
  const served = new Set<string | number>();
  const refusals = new Map<string | number, UsageError>();
  const probes = new Map<Variant, FailoverProbe>();
  for (const variant of variants)
    for (const workload of workloads) {
      const systemParameters = merged(variant, parameters);
      const input = {
        system: name,
        workload,
        systemParameters,
        world: 'virtual',
        nemeses: [],
        seed: 1,
      } as const;
      try {
        const plain = resolveSpec(input, registry);
        const resolved = keepsConfig ? plain : withRoles(plain, input, registry);
        if (!resolved.servers) throw notServers(name);
        const weight = (resolved.workload.weight ?? 1) * (variant === variants[0] ? FIRST_WEIGHT : 1);
        const [usual, given] = [deployed(resolved), Object.keys(systemParameters)];
        const sizes = nodes?.filter((size) => {
          const error = orRejection(() => resolveSpec({ ...resolved.spec, nodes: size }, registry));
          if (!(error instanceof UsageError)) return true;
          refusals.set(size, new UsageError(`--nodes: ${error.message}`, { cause: error }));
          return false;
        });
        if (sizes?.length === 0) throw refusals.get(nodes![0]!);
        const subject = sizes ? { ...usual, sizes, hasGivenSizes: true } : usual;
        const probe = probes.get(variant) ?? new FailoverProbe(subject, registry, given);
        if (subject.sizes.some(isCluster)) probes.set(variant, probe);
        const runs = generalTest({
          ...subject,
          registry,
          given,
          probe,
          upgradeFrom,
          firstSeed: seedAt(seeds, 0)!,
        });
        tests.set(testIdOf({ resolved }), {
          resolved,
          seeds,
          weight,
          ...(keepsConfig && { keepsConfig }),
          ...runs,
        });
        for (const one of [workload, ...subject.sizes]) served.add(one);
      } catch (error) {
        if (!(error instanceof UsageError)) throw error;
        refusals.set(workload, error);
      }
    }
  const unserved = [...(options.workloads ?? []), ...(nodes ?? [])].find((one) => !served.has(one));
  if (unserved !== undefined && refusals.has(unserved)) throw refusals.get(unserved);
  if (tests.size === 0) throw [...refusals.values()][0] ?? notServers(name);
  return {
    name: nameOf(options),
    series: seriesOf(options),
    tests: [...tests.values()],
    stop: { time },
    expect: 'valid',
    sizes: nodes,
    upgradeFrom,
  };
}

/** Turns on the parameters that give the system roles, unless they are set, or the variant or the workload rules them out. */
function withRoles(
  test: SystemTest,
  input: Parameters<typeof resolveSpec>[0],
  registry: Registry,
): SystemTest {
  const enabled = Object.entries(test.system.parameters).flatMap(([name, { enablesRoles }]) =>
    enablesRoles ? [[name, true]] : [],
  );
  if (enabled.length === 0) return test;
  const systemParameters = { ...Object.fromEntries(enabled), ...input.systemParameters };
  const resolved = orRejection(() => resolveSpec({ ...input, systemParameters }, registry));
  return resolved instanceof UsageError ? test : resolved;
}

/** The variants that agree with the user's parameters; if there is none, the first. The rest of another variant may not suit those parameters. */
function variantsFor(variants: readonly Variant[], parameters: Variant): readonly Variant[] {
  const agreeing = variants.filter((variant) =>
    Object.entries(parameters).every(
      ([name, value]) => name === 'settings' || (variant[name] ?? value) === value,
    ),
  );
  return agreeing.length > 0 ? agreeing : [variants[0] ?? {}];
}

/** The parameters of a variant with the user's, which take precedence. */
function merged(variant: Variant, parameters: Variant): Variant {
  const pairs = new Map([...ownSettings(variant), ...ownSettings(parameters)]);
  // An empty value removes a setting of the variant.
  const kept = [...pairs].filter(
    ([name, value]) => value !== '' || !ownSettings(variant).some(([other]) => other === name),
  );
  const settings = kept.map((pair) => pair.join('=')).join(';');
  return { ...variant, ...parameters, ...(pairs.size > 0 && { settings }) };
}

function notServers(name: string): UsageError {
  return new UsageError(
    `${name} is not a system of servers that run in virtual time, so it has no general campaign; list it in a campaign file`,
  );
}

/** See `Campaign.series`. */
export function seriesOf(options: Omit<GeneralOptions, 'seeds'>): string {
  const { system, parameters, workloads, upgradeFrom, keepsConfig, nodes } = options;
  const path = isPath(system) ? relative('.', system) : system;
  return withHash(system, [
    path,
    Object.entries(parameters).sort(),
    workloads,
    upgradeFrom,
    keepsConfig,
    nodes,
  ]);
}

/** Campaigns with other parameters, sizes or seeds resume separately. */
export function nameOf(options: GeneralOptions): string {
  const { system, parameters, workloads = [], seeds, upgradeFrom, keepsConfig, nodes } = options;
  const [first] = seeds.ranges;
  const from = first !== undefined && 'from' in first ? first.from : 1;
  const others = [upgradeFrom, keepsConfig, nodes].filter(Boolean);
  if (Object.keys(parameters).length + workloads.length + others.length === 0 && from === 1)
    return fileNameOf(system);
  return withHash(system, [parameters, workloads, from, ...others]);
}

function withHash(system: string, parts: readonly unknown[]): string {
  return `${fileNameOf(system)}-${createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 6)}`;
}

function fileNameOf(system: string): string {
  return basename(system).replace(/[^\w.-]+/g, '-');
}
