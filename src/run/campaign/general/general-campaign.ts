import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { Campaign, Cell } from '../../../core/spec/campaign/campaign.ts';
import { cellId } from '../../../core/spec/campaign/cell-id.ts';
import type { SeedPlan } from '../../../core/spec/campaign/seed-plan.ts';
import type { Registry } from '../../../core/spec/registry.ts';
import { resolveSpec } from '../../../core/spec/resolve.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { own } from '../../../core/world/own.ts';
import { worldsOf } from '../../../core/world/system.ts';
import { drawRun } from './draw-run.ts';

export interface GeneralOptions {
  /** The name or the file of a system of servers. */
  readonly system: string;
  /** Parameters of every run. They take precedence over variants and tunables. */
  readonly parameters: Readonly<Record<string, string>>;
  /** Default: all that the system serves. */
  readonly workloads?: readonly string[] | undefined;
  readonly seeds: SeedPlan;
  /** Real time after which no further run begins. */
  readonly time?: Nanos | undefined;
}

/**
 * The general campaign of a server: one cell for each workload and variant, whose runs are drawn from their seeds. Throws a `UsageError` if the
 * system has no servers that run in virtual time.
 */
export function generalCampaign(registry: Registry, options: GeneralOptions): Campaign {
  const { system: name, parameters, seeds, time } = options;
  const system = own(registry.systems, name);
  if (system === undefined || !worldsOf(system).includes('virtual')) throw notServers(name);
  const variants: readonly Readonly<Record<string, string>>[] = system.variants?.length
    ? system.variants
    : [{}];
  const cells = new Map<string, Cell>();
  const refusals: UsageError[] = [];
  for (const workload of options.workloads ?? Object.keys(system.serves)) {
    const before = refusals.length;
    for (const variant of variants) {
      const settings = [variant.settings, parameters.settings].filter(Boolean).join(';');
      const systemParameters = { ...variant, ...parameters, ...(settings !== '' && { settings }) };
      const input = {
        system: name,
        workload,
        systemParameters,
        world: 'virtual',
        nemeses: [],
        seed: 1,
      } as const;
      try {
        const resolved = resolveSpec(input, registry);
        if (!resolved.servers) throw notServers(name);
        cells.set(cellId({ resolved }), {
          resolved,
          seeds,
          weight: resolved.workload.weight,
          draw: (seed) => drawRun(resolved, seed, registry),
        });
      } catch (error) {
        // Not every variant need serve every workload.
        if (!(error instanceof UsageError)) throw error;
        refusals.push(error);
      }
    }
    if (options.workloads !== undefined && refusals.length - before === variants.length)
      throw refusals.at(-1);
  }
  if (cells.size === 0) throw refusals[0] ?? notServers(name);
  return { name: nameOf(options), cells: [...cells.values()], stop: { time }, expect: 'valid' };
}

function notServers(name: string): UsageError {
  return new UsageError(
    `${name} is not a system of servers that run in virtual time, so it has no general campaign; list it in a campaign file`,
  );
}

/** Campaigns with other parameters or seeds resume separately. */
function nameOf({ system, parameters, workloads = [], seeds }: GeneralOptions): string {
  const name = basename(system).replace(/[^\w.-]+/g, '-');
  const [first] = seeds.ranges;
  const from = first !== undefined && 'from' in first ? first.from : 1;
  if (Object.keys(parameters).length + workloads.length === 0 && from === 1) return name;
  return `${name}-${createHash('sha256')
    .update(JSON.stringify([parameters, workloads, from]))
    .digest('hex')
    .slice(0, 6)}`;
}
