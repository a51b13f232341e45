import { UsageError } from '../../../core/errors/usage-error.ts';
import type { Failover } from '../../../core/spec/campaign/campaign.ts';
import type { Registry } from '../../../core/spec/registry.ts';
import { resolveSpec } from '../../../core/spec/resolve.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { randomOf } from '../../../core/world/random.ts';
import { isWeaklyConsistent, mayHaveLeader, SMALLEST_CLUSTER, type Subject, slownessOf } from './cluster.ts';
import { drawParameters } from './draw-parameters.ts';

const SEED = 'failover';

/** How long successive probes wait for a new leader, in seconds. A slow server gets only the last. */
const WAITS = [4, 12, 40];

/** Operations in each probe. They also determine how often it looks for a new leader. */
const OPERATIONS = 50;

/** Shorter faults would hardly outlast a restart or a TCP retransmission. */
const MIN_FAILOVER: Nanos = 400 * MILLISECOND;

/** Results are rounded up to a multiple of this. */
const RESOLUTION: Nanos = 100 * MILLISECOND;

/** Measures the failover time of one variant of a system, in a short run that pauses its leader. That run has a fixed seed. */
export class FailoverProbe implements Failover {
  measured: Nanos | undefined;
  private readonly subject: Subject;
  private readonly registry: Registry;
  private readonly given: readonly string[];
  private measuring: Promise<void> | undefined;

  /** `given` names the user's parameters. */
  constructor(subject: Subject, registry: Registry, given: readonly string[]) {
    this.subject = subject;
    this.registry = registry;
    this.given = given;
  }

  /** The measured time, or else an estimate. */
  get time(): Nanos {
    return this.measured ?? Math.round(slownessOf(this.subject.deployment) * SECOND);
  }

  measure(perform: Parameters<Failover['measure']>[0]): Promise<void> {
    return (this.measuring ??= this.probe(perform));
  }

  private async probe(perform: Parameters<Failover['measure']>[0]): Promise<void> {
    const { deployment } = this.subject;
    if (!mayHaveLeader(this.subject)) return;
    for (const seconds of slownessOf(deployment) > 1 ? WAITS.slice(-1) : WAITS) {
      const spec = this.specFor(seconds);
      const result = spec && (await perform(spec));
      if (result === undefined) return;
      if (result.failover === undefined) continue;
      // Without `leads`, a short time may only mean that the probe has missed the leader.
      const least = deployment.leads === undefined ? this.time : MIN_FAILOVER;
      this.measured = Math.max(least, Math.ceil(result.failover / RESOLUTION) * RESOLUTION);
      return;
    }
  }

  /** Returns undefined if the system rules out this test, for example by its model. */
  private specFor(seconds: number): TestSpec | undefined {
    const { cell, deployment } = this.subject;
    const { system, workload, settle } = cell.spec;
    const nodes = Math.max(SMALLEST_CLUSTER, deployment.nodes.min);
    // Without `leads`, the nemesis must try several nodes.
    const isBlind = deployment.leads === undefined;
    const timeLimit = isBlind ? Math.max(12, seconds) : seconds;
    const duration = `${isBlind ? timeLimit / 4 : 2 * timeLimit}s`;
    const input = {
      system,
      workload,
      systemParameters: drawParameters(cell, { given: this.given, keepsDefaults: false }, randomOf(SEED)),
      nemeses: [
        { name: 'pause', parameters: { targets: ['leader'], interval: `${100 * seconds}ms`, duration } },
      ],
      nodes,
      concurrency: 4 * nodes,
      rate: Math.ceil(OPERATIONS / timeLimit),
      timeLimit: timeLimit * SECOND,
      timeout: Math.min(cell.spec.timeout, this.time),
      settle: isWeaklyConsistent(cell) || deployment.defaults?.settle !== undefined ? settle : 0,
      failover: this.time,
      fewSuccesses: true,
      world: 'virtual',
      seed: SEED,
    } as const;
    try {
      return resolveSpec(input, this.registry).spec;
    } catch (error) {
      if (error instanceof UsageError) return undefined;
      throw error;
    }
  }
}
