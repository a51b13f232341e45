import { setTimeout as sleep } from 'node:timers/promises';
import type { ComparedContents, Maintained } from '../../../histories/compared-operations.ts';
import { isSame, type Responded, type Verified } from '../../../histories/compared-operations.ts';
import type { OpEvent } from '../../../histories/op.ts';
import { thrownBy } from '../../core/errors/thrown.ts';
import { nodesOf, type SystemTest } from '../../core/spec/resolve.ts';
import type { Client, Completion } from '../../core/world/client.ts';
import { MILLISECOND } from '../../core/world/nanos.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import { randomOf } from '../../core/world/random.ts';
import { REFERENCE } from '../../core/world/server-api.ts';
import type { IntegrityResult, Observation } from '../../core/world/world.ts';
import { resultRulesOf } from '../../run/worlds/result-rules.ts';
import { moduleDirectoryOf } from '../../run/worlds/with-client-programs.ts';
import type { Logs } from '../../store/run-folder.ts';
import { localClientPrograms } from '../../worlds/local/client-programs.ts';
import { abortable } from '../../worlds/servers/abortable-client.ts';
import { comparingDeployment } from '../../worlds/servers/comparing-deployment.ts';
import { checkIntegrity } from '../../worlds/servers/integrity.ts';
import { checkRunaway, limitsFromNow } from './limits.ts';
import { LoopbackCluster } from './loopback-cluster.ts';
import type { Setup, Subject } from './subject.ts';

/** An operation of the workload `compare`, or `integrity` for the server's own checks. */
export interface Step {
  readonly f: 'describe' | 'request' | 'maintain' | 'verify' | 'compare' | 'integrity';
  readonly value: unknown;
  readonly node: string;
}

/** The timeouts of a request and of any other step, in ms. */
const TIMEOUTS = { request: 5_000, other: 40_000 };

/** How long a server may take to exit after it has broken a connection, in ms. Some first print a long report. */
const EXIT_DELAY = 250;

/** One native run: it starts servers, and performs steps one at a time until a step shows something unexpected. */
export class NativeRun {
  readonly setup: Setup;
  readonly test: SystemTest;
  readonly deployment: ProcessDeployment;
  readonly cluster: LoopbackCluster;
  readonly steps: Step[] = [];
  readonly events: OpEvent[] = [];
  /** Whether a step has failed or found a difference, or a server has exited. */
  hasFailed = false;
  /** The servers' output, once a failed run has ended. */
  logs: Logs | undefined;
  /** The number of comparisons. */
  checks = 0;
  /** Names the limit of the sandbox that was reached during this run, if any. */
  readonly exceededLimit = limitsFromNow();
  private readonly began = performance.now();
  private client: Client | undefined;
  private killPrograms = () => {};
  /** Ends the current step. */
  private abandon: (error: string) => void = () => {};

  constructor(subject: Subject, setup: Setup) {
    this.setup = setup;
    this.test = subject.resolve(setup);
    const { options, deployment } = subject.deploy(this.test);
    this.deployment = comparingDeployment(this.test.system, options, deployment);
    const ids = [...nodesOf(this.test), ...(setup.hasReference ? [REFERENCE] : [])];
    const report = (observation: Observation) => {
      this.record({ process: 'nemesis', type: 'info', ...observation });
      this.hasFailed = true;
      this.abandon('a server has exited');
    };
    this.cluster = new LoopbackCluster(ids, { deployment: this.deployment, find: subject.find, report });
  }

  /** Starts the servers. Throws a `StartError` if they do not become ready. */
  start(): Promise<void> {
    return this.cluster.bootstrap();
  }

  /** Performs a step, and resolves to its result. All steps of a run must name the same node. */
  async perform(step: Step): Promise<unknown> {
    this.steps.push(step);
    this.record({ process: 0, type: 'invoke', ...step });
    let timer: NodeJS.Timeout | undefined;
    const { type, value, error } = await new Promise<Completion>((resolve) => {
      this.abandon = (reason) => resolve({ type: 'info', error: reason });
      timer = setTimeout(this.abandon, TIMEOUTS[step.f === 'request' ? step.f : 'other'], 'timeout');
      this.invoke(step).then(resolve, (thrown) => this.abandon(thrownBy(thrown).error));
    });
    clearTimeout(timer);
    this.record({ process: 0, type, ...step, value: value === undefined ? step.value : value, error });
    if (error === 'timeout') checkRunaway();
    if (type !== 'ok' && !this.hasFailed) await sleep(EXIT_DELAY);
    if (type !== 'ok' || this.differs(step, value)) this.hasFailed = true;
    return value;
  }

  async end(): Promise<void> {
    await Promise.resolve(this.client?.close()).catch(() => {});
    this.killPrograms();
    if (this.hasFailed) this.logs ??= this.cluster.logs();
    await this.cluster.remove();
  }

  private async invoke({ f, value, node }: Step): Promise<Completion> {
    const { deployment, cluster } = this;
    if (f === 'integrity')
      return { type: 'ok', value: await checkIntegrity(deployment.integrity ?? {}, cluster) };
    if (this.client === undefined) {
      const timeout = TIMEOUTS.request * MILLISECOND;
      const { programs, killAll } = localClientPrograms({
        directory: moduleDirectoryOf(this.test),
        results: resultRulesOf(this.test.workload),
        requires: deployment.requires,
      });
      this.killPrograms = killAll;
      this.client = abortable(
        deployment.newClient({
          programs,
          process: 0,
          nodes: cluster.nodes,
          random: randomOf(f),
          timeout,
        }),
      );
      await this.client.open(node);
    }
    return this.client.invoke({ f, value });
  }

  /** Counts the comparisons in a result, and returns whether one has failed. The checkers decide later whether that is a violation. */
  private differs({ f }: Step, result: unknown): boolean {
    if (f === 'verify') {
      this.checks += (result as Verified).compared;
      return (result as Verified).difference !== undefined;
    }
    if (f === 'maintain') return (result as Maintained).corruption !== undefined;
    if (f === 'integrity') return (result as IntegrityResult[]).some(({ violation }) => violation);
    if (!this.setup.hasReference || (f !== 'compare' && f !== 'request')) return false;
    this.checks++;
    if (f === 'compare')
      return !isSame((result as ComparedContents).actual, (result as ComparedContents).expected[0]);
    const { response, reference } = result as Responded;
    return reference === undefined || !isSame(response, reference.response);
  }

  private record(event: Omit<OpEvent, 'time'>): void {
    this.events.push({ ...event, time: Math.round((performance.now() - this.began) * MILLISECOND) });
  }
}
