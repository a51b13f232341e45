import { isUnmetCondition } from '../../../../checkers/any-run/progress.ts';
import { ClientThread } from '../../../core/controller/client-thread.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Generator, GeneratorContext, Planned } from '../../../core/generator/generator.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import type { Completion } from '../../../core/world/client.ts';
import { SECOND } from '../../../core/world/nanos.ts';
import { randomOf } from '../../../core/world/random.ts';
import type { World } from '../../../core/world/world.ts';
import type { Baseline } from './baseline.ts';
import { isServed, kindOf } from './operation-kinds.ts';

/** One attempt of the recovery check. `error` is absent if the node served it. */
export interface Probe {
  readonly kind: string;
  readonly node: NodeId;
  readonly error?: string | undefined;
}

/** A slow response is not a failure to recover. */
const MIN_TIMEOUT = 5 * SECOND;

/** The number of operations that are drawn in search of one kind. */
const MAX_DRAWS = 2_000;

/** After this many unmet conditions, a rejection counts as a response. */
const MAX_TRIES = 40;

/** Sends further operations of a test's workload. They stay out of the history, where they would supersede the final reads. */
export class Prober {
  /** The kinds of operation that the workload no longer generates. */
  readonly exhausted = new Set<string>();
  private readonly test: SystemTest;
  private readonly world: World;
  private readonly generator: Generator;
  private context: GeneratorContext;
  private process: number;

  constructor(test: SystemTest, world: World, { invocations, maxProcess }: Baseline) {
    const { workload, workloadOptions, spec } = test;
    const threads = Array.from({ length: spec.concurrency }, (_, thread) => thread);
    this.test = test;
    this.world = world;
    this.process = maxProcess;
    this.generator = workload.generator(workloadOptions);
    this.context = {
      time: 0,
      random: randomOf(spec.seed).fork('recovery'),
      nodes: world.nodes,
      concurrency: spec.concurrency,
      threads,
      free: threads,
    };
    // Skip the keys and values that the run has used, since a server may reject duplicates.
    this.draw(() => false, 2 * invocations + 20);
  }

  /** Tries each kind of operation once on a node, with a new client. */
  async probe(node: NodeId, kinds: readonly string[]): Promise<Probe[]> {
    const { spec } = this.test;
    const timeout = Math.max(spec.timeout, MIN_TIMEOUT);
    const client = new ClientThread(this.world, {
      thread: ++this.process,
      concurrency: spec.concurrency,
      timeout,
      onMistake() {},
    });
    const probes: Probe[] = [];
    for (const kind of kinds) {
      const probe = await this.attempt(client, node, kind);
      if (probe === undefined) this.exhausted.add(kind);
      else probes.push(probe);
    }
    client.close();
    return probes;
  }

  /** Repeats a conditional update until its condition holds, since only then does the node have to write. */
  private async attempt(client: ClientThread, node: NodeId, kind: string): Promise<Probe | undefined> {
    const { functions } = this.test.workloadOptions;
    for (let tries = 1; ; tries++) {
      let op = this.draw((drawn) => kindOf(drawn, functions) === kind, MAX_DRAWS);
      if (op === undefined) return undefined;
      // The generator must not build on this operation, whose client will be gone.
      this.complete(op, 'info');
      if (kind === 'cas' && functions.includes('read') && Array.isArray(op.value)) {
        const { type, value = null } = await this.perform(client, node, { ...op, f: 'read', value: null });
        if (type === 'ok') op = { ...op, value: [value, op.value[1]] };
      }
      const completion = await this.perform(client, node, op);
      if (tries < MAX_TRIES && isUnmetCondition(completion.type, completion.error)) continue;
      return {
        kind,
        node,
        error: isServed(op.f, completion) ? undefined : String(completion.error ?? 'none recorded'),
      };
    }
  }

  private async perform(client: ClientThread, node: NodeId, op: Planned): Promise<Completion> {
    const completion = await new Promise<Completion | undefined>((resolve) =>
      client.perform(op, node, resolve),
    );
    if (completion?.type === 'info') client.process = ++this.process;
    return completion ?? { type: 'info' };
  }

  /** Draws operations until one is wanted. The generator sees the others fail. */
  private draw(isWanted: (op: Planned) => boolean, maxDraws: number): Planned | undefined {
    for (let i = 0; i < maxDraws; i++) {
      const step = this.generator.next(this.context);
      if (step === 'done') break;
      if ('pending' in step) {
        this.context = { ...this.context, time: step.pending.until ?? this.context.time };
      } else if (isWanted(step.op)) return step.op;
      else this.complete(step.op, 'fail');
    }
    return undefined;
  }

  private complete({ f, key, value, thread }: Planned, outcome: 'fail' | 'info'): void {
    for (const type of ['invoke', outcome] as const)
      this.generator.observe?.(
        { index: 0, time: this.context.time, process: thread, type, f, key, value },
        this.context,
      );
  }
}
