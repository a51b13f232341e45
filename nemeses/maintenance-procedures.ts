import { MAINTENANCE_DONE, PROCEDURE_DEFERRED, PROCEDURE_STEP } from '../histories/maintenance-events.ts';
import type { Op } from '../histories/op.ts';
import { UsageError } from '../src/core/errors/usage-error.ts';
import type { FaultKind, NodeId } from '../src/core/faults/fault.ts';
import { WIPE } from '../src/core/world/maintenance-rules.ts';
import type { Nanos } from '../src/core/world/nanos.ts';
import { minority } from '../src/core/world/topology.ts';
import type { NemesisOptions } from './nemesis.ts';
import type { Processes } from './shared/processes.ts';
import type { Script } from './shared/script.ts';
import { drawTargets } from './shared/targets.ts';

/** The kinds of the `maintenance` nemesis that run procedures, with their faults. */
export const PROCEDURES: Readonly<Record<string, readonly FaultKind[]>> = {
  procedure: ['maintenance/procedure'],
  wipe: ['maintenance/wipe'],
  'wipe-in-quorum': ['maintenance/wipe', 'process/kill', 'process/start'],
};

/** Begins wipes and declared procedures, one at a time. */
export class ProcedureEpisodes {
  private readonly options: NemesisOptions;
  private readonly processes: Processes;
  private readonly names: readonly string[];
  private unfinished: string | undefined;

  /** `names` are the declared procedures to choose from. Throws a `UsageError` if one of `kinds` is impossible. */
  constructor(
    options: NemesisOptions,
    processes: Processes,
    kinds: readonly string[],
    names: readonly string[],
  ) {
    this.options = options;
    this.processes = processes;
    this.names = kinds.includes('procedure') ? this.possible(names) : [];
    if (kinds.some((kind) => kind.startsWith(WIPE))) this.possible([WIPE]);
  }

  observe({ process, f, value }: Op): void {
    if (process !== 'nemesis') return;
    const { operation } = (value ?? {}) as { readonly operation?: string };
    if (f === PROCEDURE_STEP || f === PROCEDURE_DEFERRED) this.unfinished = operation;
    if (f === MAINTENANCE_DONE && operation === this.unfinished) this.unfinished = undefined;
  }

  *episode(kind: string, duration: Nanos): Script {
    const { random, primaries } = this.options;
    const operation = kind === 'procedure' ? random.pick(this.names) : WIPE;
    const candidates = this.targetsOf(operation).filter(this.processes.isUp);
    const [node] = drawTargets(random.pick(['one', 'leader']), 1, candidates, primaries(), random);
    if (node !== undefined && this.unfinished === undefined) {
      if (kind === 'wipe-in-quorum') return yield* this.inQuorum(node, duration);
      yield kind === WIPE
        ? { kind: 'maintenance/wipe', node }
        : { kind: 'maintenance/procedure', node, operation };
    }
    yield { wait: duration };
  }

  /** A minority misses writes, and is then left alone with the empty node. Together they must not act as a quorum. */
  private *inQuorum(victim: NodeId, duration: Nanos): Script {
    const { random, primaries, nodes, group } = this.options;
    const peers = random.shuffle(group?.nodes ?? nodes).filter((node) => node !== victim);
    const followers = peers.filter((node) => !primaries().includes(node));
    const stale = followers.slice(0, minority(peers.length + 1)).filter(this.processes.isUp);
    for (const node of stale) yield { kind: 'process/kill', node };
    yield { wait: Math.ceil(duration / 2) };
    const current = peers.filter(this.processes.isUp);
    for (const node of current) yield { kind: 'process/kill', node };
    yield { kind: 'maintenance/wipe', node: victim };
    for (const node of stale) yield { kind: 'process/start', node };
    yield { wait: duration };
    for (const node of current) yield { kind: 'process/start', node };
  }

  private targetsOf(name: string): NodeId[] {
    const nodes = this.options.maintenanceRules?.procedures[name];
    return Array.isArray(nodes) ? this.options.mayFail.filter((node) => nodes.includes(node)) : [];
  }

  private possible(names: readonly string[]): string[] {
    const possible = names.filter((name) => this.targetsOf(name).length > 0);
    if (possible.length > 0) return possible;
    const reasons = names.map((name) => {
      const reason = this.options.maintenanceRules?.procedures[name];
      return `${name}: ${typeof reason === 'string' ? reason : 'it applies to none of these nodes'}`;
    });
    throw new UsageError(
      `nemesis maintenance: ${reasons.join('; ') || 'this system declares no procedures'}`,
    );
  }
}
