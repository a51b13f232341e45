import { randomUUID } from 'node:crypto';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { rethrowAssertion } from '../../../core/faults/invariant.ts';
import { isFunctionTest } from '../../../core/spec/test-spec.ts';
import { counted } from '../../../core/text/counts.ts';
import { isSimulated } from '../../../core/world/world.ts';
import type { RunSummary } from '../../../findings/run-summary.ts';
import type { StoppedRun } from '../../../run/pool/run-task.ts';
import type { Chunk, Executor, RunReport } from '../../executor/chunk.ts';
import { crashLine } from '../../executor/run-report.ts';
import { buildId } from '../build.ts';
import { codeOf } from './code-of.ts';
import { announceEnd } from './ending.ts';
import { type ReceivedChunk, type ReportLine, readAnswer, sentChunk } from './messages.ts';
import { announce, liveProcesses, type Presence } from './presence.ts';
import { connectQueue, type QueueServer, REQUEUE_PREFIX } from './redis.ts';
import { deleteWhole, fetchWhole } from './whole-runs.ts';

/** How often the worker list is refreshed and pending jobs are checked, in ms. */
const POLL_INTERVAL = 2_000;
/** Chunks in flight per worker thread: one running, and the rest queued. */
const CHUNKS_PER_THREAD = 3;
/** Chunks in flight while there is no worker yet. */
const MIN_CHUNKS = 4;

/** A job counts as lost after this many consecutive polls miss it. A single poll can miss a job that is moving between states. */
const POLLS_UNTIL_LOST = 2;

/** How a job ended. `answer` is not validated yet. `lost` means that Redis no longer has the job, for example after a restart. */
type JobResult = { readonly answer: unknown } | { readonly failed: string } | 'stopped' | 'lost';

/** A submitted chunk whose result has not arrived. */
interface PendingJob {
  readonly id: string;
  readonly end: (end: JobResult) => void;
  /** Whether Redis has accepted the job. */
  isQueued: boolean;
  /** The number of consecutive polls that did not find the job. */
  missing: number;
}

/** Creates an executor that sends chunks to workers through a Redis queue. `onRefusal` is called once for each worker that is dropped. */
export async function queueExecutor(
  url: string,
  campaign: string,
  onRefusal: (reason: string) => void = () => {},
): Promise<Executor> {
  const server = await connectQueue(url);
  const executor = new QueueExecutor(
    server,
    await announce(server.redis, 'campaign', { threads: 0, campaign }),
    onRefusal,
  );
  await executor.begin();
  return executor;
}

class QueueExecutor implements Executor {
  private readonly server: QueueServer;
  private readonly presence: { stop(): Promise<void> };
  private readonly waiting = new Map<string, PendingJob>();
  private readonly jobPrefix = randomUUID().slice(0, 8);
  private readonly onRefusal: (reason: string) => void;
  /** The workers that have rejected a chunk or cannot start its servers, each with the reason. */
  private readonly dropped = new Map<string, string>();
  /** Each worker with the code and the world of the servers that it has started. Its further failed starts are results of the servers. */
  private readonly started = new Set<string>();
  /** The tests whose servers have started on none of several workers. */
  private readonly unstartable = new Set<string>();
  private workers: Presence[] = [];
  private timer: NodeJS.Timeout | undefined;
  private jobCount = 0;
  /** Once it is set, no job is submitted. A finishing campaign still waits for the responses to its jobs. */
  private ending: 'finishing' | 'stopped' | undefined;
  private isPolling = false;

  constructor(server: QueueServer, presence: { stop(): Promise<void> }, onRefusal: (reason: string) => void) {
    this.server = server;
    this.presence = presence;
    this.onRefusal = onRefusal;
  }

  /** The workers that have this build, and have not been dropped. */
  private get usable(): Presence[] {
    return this.workers.filter(({ id, build }) => build === buildId() && !this.dropped.has(id));
  }

  lacksWorkers(): boolean {
    return this.usable.length === 0 || this.server.redis.status !== 'ready';
  }

  get where(): string {
    if (this.server.redis.status !== 'ready') return 'no worker: Redis is not responding';
    const compatible = this.usable;
    const refused = this.workers.filter((worker) => worker.build !== buildId());
    const others = refused.map(
      ({ id, build: otherBuild }) => `${id} refused: it runs momus ${otherBuild}, this is ${buildId()}`,
    );
    const threads = counted(threadsOf(compatible), 'core');
    const working =
      compatible.length === 0 ? 'no worker yet' : `${threads} of ${counted(compatible.length, 'worker')}`;
    return others.length === 0 ? working : `${working} (${others.join('; ')})`;
  }

  async begin(): Promise<void> {
    const events = await this.server.events();
    events.on('completed', ({ jobId, returnvalue }) =>
      this.end(jobId, { answer: parseResponse(returnvalue) }),
    );
    events.on('failed', ({ jobId, failedReason }) => this.end(jobId, { failed: failedReason }));
    this.workers = await liveProcesses(this.server.redis, 'worker');
    this.timer = setInterval(() => void this.poll().catch(() => {}), POLL_INTERVAL);
  }

  capacity(): number {
    return Math.max(MIN_CHUNKS, this.threads() * CHUNKS_PER_THREAD);
  }

  threads(): number {
    return Math.max(1, threadsOf(this.usable));
  }

  /** If the servers do not start on a worker, the chunk goes to the other workers. They show whether the servers or that machine are at fault. */
  async perform(chunk: Chunk, onStopped?: (run: StoppedRun) => void): Promise<readonly RunReport[]> {
    const code = await codeOf(chunk.spec);
    const setup = `${code} ${chunk.spec.system} ${chunk.spec.world}`;
    const failedStarts = new Map<string, readonly RunReport[]>();
    // At the time limit, a failed start counts even if no other worker has confirmed it.
    const unconfirmed = () => (this.ending === 'finishing' && [...failedStarts.values()].at(-1)) || [];
    for (;;) {
      const isUntried = ({ id }: Presence) => !failedStarts.has(id);
      if (failedStarts.size > 0 && !this.usable.some(isUntried)) {
        if (failedStarts.size > 1) this.unstartable.add(chunk.testId);
        return [...failedStarts.values()].at(-1)!;
      }
      const excluded = [...this.dropped.keys(), ...failedStarts.keys()];
      const end = await this.submit({ ...chunk, code, excluded });
      if (end === 'stopped') return unconfirmed();
      if (end === 'lost') continue;
      if ('failed' in end) {
        rethrowAssertion(end.failed);
        if (end.failed.startsWith(REQUEUE_PREFIX)) continue;
        return this.isolateCrash(chunk, end.failed);
      }
      const answer = readAnswer(end.answer, chunk);
      const { worker } = answer;
      if ('refused' in answer) {
        if (!failedStarts.has(worker)) await this.drop(worker, answer.refused);
        continue;
      }
      const reports = await this.fetch(answer.reports, chunk);
      if (reports === undefined) continue;
      for (const run of answer.stopped ?? []) onStopped?.({ ...run, state: 'stopped', run: undefined });
      if (reports.length === 0) return unconfirmed();
      if (!reports.every(({ line }) => isFailedStart(line, chunk))) {
        this.started.add(`${worker} ${setup}`);
        for (const [other, [report]] of failedStarts)
          await this.drop(
            other,
            `worker ${other} cannot start ${chunk.spec.system}: ${report!.line.kinds?.[0]}`,
          );
        return reports;
      }
      if (this.started.has(`${worker} ${setup}`)) return reports;
      if (this.unstartable.has(chunk.testId) && !this.dropped.has(worker)) return reports;
      failedStarts.set(worker, reports);
      this.workers = await liveProcesses(this.server.redis, 'worker');
    }
  }

  /** One of the runs crashes its worker. Retries each seed as a separate chunk to isolate it. */
  private async isolateCrash(chunk: Chunk, error: string): Promise<readonly RunReport[]> {
    const [seed, ...others] = chunk.seeds;
    if (others.length === 0 || this.ending) return [{ line: crashLine(chunk, seed!, error), took: 0 }];
    const retried: RunReport[] = [];
    for (const singleSeed of chunk.seeds)
      retried.push(...(await this.perform({ ...chunk, seeds: [singleSeed] })));
    return retried;
  }

  /** The workers respond to every job: with the results so far, or with none if it has not begun. */
  async finish(): Promise<void> {
    this.ending ??= 'finishing';
    this.notifyWorkers();
  }

  async stop(): Promise<void> {
    this.ending = 'stopped';
    this.notifyWorkers();
    this.abandonJobs();
  }

  /** Repeated at each poll, in case Redis has restarted. Without a worker, no response can arrive. */
  private notifyWorkers(): void {
    if (this.server.redis.status === 'ready') announceEnd(this.server.redis, this.jobPrefix).catch(() => {});
    if (this.lacksWorkers()) this.abandonJobs();
  }

  private abandonJobs(): void {
    for (const id of [...this.waiting.keys()]) this.end(id, 'stopped');
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    await this.presence.stop();
    await this.server.close();
  }

  /** Stops counting on a worker. Throws a `UsageError` if no other worker is left. */
  private async drop(worker: string, reason: string): Promise<void> {
    const isNew = !this.dropped.has(worker);
    if (isNew) this.dropped.set(worker, reason);
    this.workers = await liveProcesses(this.server.redis, 'worker');
    if (this.usable.length === 0) throw new UsageError(this.dropped.get(worker)!);
    if (isNew) this.onRefusal(`${reason}; the other workers take its runs`);
  }

  private submit({ isUrgent = false, ...chunk }: ReceivedChunk): Promise<JobResult> {
    if (this.ending) return Promise.resolve('stopped');
    const id = `${this.jobPrefix}-${this.jobCount++}`;
    return new Promise((resolve, reject) => {
      const waiting: PendingJob = { id, end: resolve, isQueued: false, missing: 0 };
      this.waiting.set(id, waiting);
      this.server.queue
        .add('chunk', sentChunk({ ...chunk, sender: this.jobPrefix }), { jobId: id, lifo: isUrgent })
        .then(() => {
          waiting.isQueued = true;
        }, reject);
    });
  }

  private end(id: string, end: JobResult): void {
    if (!id.startsWith(`${this.jobPrefix}-`)) return;
    // If the chunk was already resubmitted, its old job is no longer pending, and a late response is ignored.
    this.waiting.get(id)?.end(end);
    this.waiting.delete(id);
    void this.server.queue.remove(id).catch(() => 0);
  }

  /** Completes a chunk's reports with their failing runs from Redis. Returns undefined if any of those runs is missing. */
  private async fetch(lines: readonly ReportLine[], chunk: Chunk): Promise<RunReport[] | undefined> {
    const reports: RunReport[] = [];
    for (const { hasWhole, ...fields } of lines) {
      const { line } = fields;
      const whole = hasWhole ? await fetchWhole(this.server.redis, line, chunk) : undefined;
      if (hasWhole && whole === undefined) return undefined;
      const report = { ...fields, whole };
      const search = line.origin && reports.pop()!;
      reports.push(search ? { ...search, further: [...(search.further ?? []), report] } : report);
    }
    for (const { line, hasWhole } of lines) if (hasWhole) await deleteWhole(this.server.redis, line);
    return reports;
  }

  /** Refreshes the worker list, and checks for jobs whose end was missed, for example after a disconnect or a Redis restart. */
  private async poll(): Promise<void> {
    if (this.ending) this.notifyWorkers();
    // A poll blocks while Redis is down, so do not start a second one.
    if (this.isPolling) return;
    this.isPolling = true;
    try {
      this.workers = await liveProcesses(this.server.redis, 'worker');
      for (const waiting of [...this.waiting.values()]) if (waiting.isQueued) await this.checkJob(waiting);
    } finally {
      this.isPolling = false;
    }
  }

  private async checkJob(waiting: PendingJob): Promise<void> {
    const { id } = waiting;
    const job = await this.server.queue.getJob(id);
    if (job?.finishedOn !== undefined)
      return this.end(id, job.failedReason ? { failed: job.failedReason } : { answer: job.returnvalue });
    const exists = job !== undefined && (await job.getState()) !== 'unknown';
    waiting.missing = exists ? 0 : waiting.missing + 1;
    if (waiting.missing >= POLLS_UNTIL_LOST) this.end(id, 'lost');
  }
}

/** Whether a run has ended without a verdict or before its first operation. A violation in real time may not recur, so it always counts. */
function isFailedStart({ valid, operations, isHang }: RunSummary, { spec }: Chunk): boolean {
  if (valid === 'crashed') return !isHang;
  if (valid === true || operations > 0 || isFunctionTest(spec)) return false;
  return valid === 'unknown' || isSimulated(spec.world);
}

function threadsOf(workers: readonly Presence[]): number {
  return workers.reduce((sum, { threads }) => sum + threads, 0);
}

/** Parses a response, which queue events may carry as a JSON string. */
function parseResponse(answer: unknown): unknown {
  try {
    return typeof answer === 'string' ? JSON.parse(answer) : answer;
  } catch {
    return undefined;
  }
}
