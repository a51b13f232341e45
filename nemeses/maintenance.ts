import { UsageError } from '../src/core/errors/usage-error.ts';
import type { FaultKind } from '../src/core/faults/fault.ts';
import { didYouMean } from '../src/core/text/did-you-mean.ts';
import { inQuotes } from '../src/core/text/in-quotes.ts';
import { WIPE } from '../src/core/world/maintenance-rules.ts';
import { MILLISECOND } from '../src/core/world/nanos.ts';
import type { Parameters } from '../src/core/world/parameters.ts';
import { BENIGN } from '../src/core/world/system-model.ts';
import { PROCEDURES, ProcedureEpisodes } from './maintenance-procedures.ts';
import { Retries } from './maintenance-retries.ts';
import { UPGRADES, Upgrades } from './maintenance-upgrades.ts';
import { episodic } from './shared/episodes.ts';
import { lasting, PACE } from './shared/pace.ts';
import { trackProcesses } from './shared/processes.ts';
import { drawTargets } from './shared/targets.ts';

const FAULTS: Readonly<Record<string, readonly FaultKind[]>> = {
  operation: ['maintenance/run'],
  traffic: ['maintenance/run'],
  retry: ['maintenance/run', 'disk/eio', 'disk/heal', 'disk/lose-unsynced', 'process/start'],
  restart: ['maintenance/restart'],
  ...UPGRADES,
  ...PROCEDURES,
};

const parameters = {
  kinds: {
    type: 'choices',
    of: Object.keys(FAULTS),
    default: ['operation', 'restart'],
    about:
      "the system's own operations, their retry after a disk error, background traffic, graceful restarts, kinds of upgrade, procedures or wipes",
  },
  operations: { type: 'text', default: '', about: 'the operations to run, joined by +; empty: all' },
  procedures: {
    type: 'text',
    default: '',
    omitsDefault: true,
    about: 'the procedures to run, joined by +; empty: all',
  },
  version: {
    type: 'text',
    default: '',
    about: "without --upgrade-from: directory of the version to upgrade to; empty: the machine's own",
  },
  ...PACE,
} as const satisfies Parameters;

/**
 * Performs routine maintenance on a healthy cluster. The work runs in the background, so it overlaps with other nemeses' faults.
 */
export const maintenance = episodic({
  name: 'maintenance',
  about: 'runs maintenance operations of servers, restarts them gracefully, or upgrades them',
  parameters,
  permits: ({ kinds }) =>
    kinds.every((kind) => kind === 'operation' || kind === 'traffic')
      ? BENIGN
      : { ...BENIGN, nodes: 'crash-recovery' },
  uses: ({ kinds }) => kinds.flatMap((kind) => FAULTS[kind]!),
  ignoresBursts: ({ kinds }) => kinds.includes('retry') || kinds.includes('crash-upgrade'),
  episodes(
    options,
    { kinds, operations: requested, procedures: names, version, interval, duration, spread },
  ) {
    const { mayFail: nodes, primaries, random } = options;
    const traffic = options.maintenanceRules?.traffic ?? [];
    const mistake = whyNoTraffic(kinds, requested, traffic);
    if (mistake) throw new UsageError(`nemesis maintenance: ${mistake}`);
    const operations = (kind: string) =>
      kinds.includes(kind)
        ? selectOperations(requested, [...(options.operations ?? []), ...traffic])
            .filter((name) => traffic.includes(name) === (kind === 'traffic'))
            .filter((name) => options.group?.operations?.includes(name) ?? true)
        : [];
    // Each operation is as likely as a restart.
    const choices = [
      ...[...operations('operation'), ...operations('traffic')].map((operation) => ({ operation })),
      ...operations('retry').map((retried) => ({ retried })),
      ...kinds.filter((kind) => !['operation', 'traffic', 'retry'].includes(kind)),
    ];
    if (choices.length === 0)
      throw new UsageError('nemesis maintenance: this system declares no maintenance operations');
    const processes = trackProcesses();
    const retries = new Retries(random, processes);
    const upgrades = kinds.some((kind) => kind in UPGRADES)
      ? new Upgrades(options, processes, kinds, version)
      : undefined;
    const declared = Object.keys(options.maintenanceRules?.procedures ?? {}).filter((name) => name !== WIPE);
    const procedures = new ProcedureEpisodes(options, processes, kinds, selectOperations(names, declared));
    return {
      observe(event) {
        processes.observe(event);
        retries.observe(event);
        procedures.observe(event);
        upgrades?.observe(event);
      },
      *episode() {
        const choice = random.pick(choices);
        if (upgrades && typeof choice === 'string' && choice in UPGRADES)
          return yield* upgrades.episode(choice, lasting(random, { duration, spread }));
        if (typeof choice === 'string' && choice in PROCEDURES)
          return yield* procedures.episode(choice, lasting(random, { duration, spread }));
        const up = nodes.filter(processes.isUp);
        const [node] = drawTargets(random.pick(['one', 'leader']), nodes.length, up, primaries(), random);
        if (node === undefined) {
          yield { wait: duration };
          return;
        }
        if (typeof choice === 'object' && 'retried' in choice)
          return yield* retries.episode(node, choice.retried, lasting(random, { duration, spread }));
        if (typeof choice !== 'string') yield { kind: 'maintenance/run', node, ...choice };
        else yield { kind: 'maintenance/restart', node };
        // After a maintenance operation, wait only if `interval` is nearly zero, since no time would pass otherwise.
        if (typeof choice === 'string' || interval < MILLISECOND)
          yield { wait: lasting(random, { duration, spread }) };
      },
    };
  },
});

function whyNoTraffic(
  kinds: readonly string[],
  requested: string,
  traffic: readonly string[],
): string | undefined {
  const named = requested.split('+').find((name) => traffic.includes(name));
  if (!kinds.includes('traffic')) return named && `${named} is background traffic; add kinds=traffic`;
  if (traffic.length === 0)
    return 'traffic needs an operation with `isTraffic: true`, as backgroundTraffic(...) returns it, and a workload other than compare';
  return requested === '' || named ? undefined : `choose the background traffic from ${traffic.join(', ')}`;
}

function selectOperations(requested: string, declared: readonly string[]): readonly string[] {
  if (requested === '') return declared;
  const names = requested.split('+');
  const unknown = names.find((name) => !declared.includes(name));
  if (unknown === undefined) return names;
  const hint = declared.length === 0 ? 'this system declares none' : `choose from ${declared.join(', ')}`;
  throw new UsageError(
    `nemesis maintenance: unknown operation ${inQuotes(unknown)}${didYouMean(unknown, declared)}; ${hint}`,
  );
}
