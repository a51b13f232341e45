import { randomUUID } from 'node:crypto';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { rethrowAssertion } from '../../../core/faults/invariant.ts';
import { counted } from '../../../core/text/counts.ts';
import { build } from '../build.ts';
import type { Chunk, Executor, RunReport } from '../chunk.ts';
import { crashLine } from '../run-report.ts';
import { type ReportLine, readAnswer, sentChunk } from './messages.ts';
import { announce, type Presence, present } from './presence.ts';
import { connectQueue, GIVEN_BACK, type QueueServer } from './redis.ts';
import { deleteWhole, fetchWhole } from './whole-runs.ts';

/** Interval at which the list of workers is read, and lost chunks are looked for (ms). */
const LOOK_EVERY = 2_000;
/** Chunks under way for each thread of the workers: one that is performed, and those that wait. */
const CHUNKS_A_THREAD = 3;
/** Chunks under way while there is no worker yet. */
const LEAST_CHUNKS = 4;

/** Looks in a row that don't find a chunk before it counts as lost: while one is handed over, it may be nowhere for a moment. */
const LOOKS_UNTIL_LOST = 2;

/** The end of a chunk. An answer may come from anybody. `lost`: the server no longer knows the chunk, as after a restart. */
type End = { readonly answer: unknown } | { readonly failed: string } | 'stopped' | 'lost';

/** A chunk at the queue. */
interface Waiting {
  readonly id: string;
  readonly end: (end: End) => void;
  /** Whether the server has taken it. */
  isQueued: boolean;
  /** How many looks in a row have not found it. */
  missing: number;
}

/** An executor that has chunks performed by the workers at a queue. */
export async function queueExecutor(url: string, campaign: string): Promise<Executor> {
  const server = await connectQueue(url);
  const executor = new QueueExecutor(
    server,
    await announce(server.redis, 'campaign', { threads: 0, campaign }),
  );
  await executor.begin();
  return executor;
}

class QueueExecutor implements Executor {
  private readonly server: QueueServer;
  private readonly presence: { stop(): Promise<void> };
  private readonly waiting = new Map<string, Waiting>();
  private readonly name = randomUUID().slice(0, 8);
  private workers: Presence[] = [];
  private timer: NodeJS.Timeout | undefined;
  private asked = 0;
  private stopping = false;
  private looking = false;

  constructor(server: QueueServer, presence: { stop(): Promise<void> }) {
    this.server = server;
    this.presence = presence;
  }

  get where(): string {
    if (this.server.redis.status !== 'ready') return 'no worker: Redis is not responding';
    const ours = this.workers.filter((worker) => worker.build === build());
    const refused = this.workers.filter((worker) => worker.build !== build());
    const others = refused.map(
      ({ id, build: theirs }) => `${id} refused: it runs momus ${theirs}, this is ${build()}`,
    );
    const threads = counted(threadsOf(ours), 'core');
    const working = ours.length === 0 ? 'no worker yet' : `${threads} of ${counted(ours.length, 'worker')}`;
    return others.length === 0 ? working : `${working} (${others.join('; ')})`;
  }

  async begin(): Promise<void> {
    const events = await this.server.events();
    events.on('completed', ({ jobId, returnvalue }) => this.end(jobId, { answer: parsed(returnvalue) }));
    events.on('failed', ({ jobId, failedReason }) => this.end(jobId, { failed: failedReason }));
    this.workers = await present(this.server.redis, 'worker');
    this.timer = setInterval(() => void this.look().catch(() => {}), LOOK_EVERY);
  }

  capacity(): number {
    const ours = this.workers.filter((worker) => worker.build === build());
    return Math.max(LEAST_CHUNKS, threadsOf(ours) * CHUNKS_A_THREAD);
  }

  async perform(chunk: Chunk): Promise<readonly RunReport[]> {
    const end = await this.ask(chunk);
    if (end === 'stopped') return [];
    if (end === 'lost') return this.perform(chunk);
    if ('answer' in end) {
      const answer = readAnswer(end.answer, chunk);
      if ('refused' in answer) throw new UsageError(answer.refused);
      const reports = await this.fetch(answer.reports, chunk);
      return reports ?? this.perform(chunk);
    }
    if (this.stopping) return [];
    rethrowAssertion(end.failed);
    if (end.failed.startsWith(GIVEN_BACK)) return this.perform(chunk);
    const [seed, ...others] = chunk.seeds;
    if (others.length === 0) return [{ line: crashLine(chunk, seed!, end.failed), took: 0 }];
    // One of its runs brings workers down. Each gets a chunk of its own, which shows the run that does.
    const alone: RunReport[] = [];
    for (const one of chunk.seeds) alone.push(...(await this.perform({ ...chunk, seeds: [one] })));
    return alone;
  }

  async stop(): Promise<void> {
    this.stopping = true;
    // A chunk that a worker has begun can't be taken back; its answer will be dropped.
    for (const id of [...this.waiting.keys()]) this.end(id, 'stopped');
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    await this.presence.stop();
    await this.server.close();
  }

  private ask(chunk: Chunk): Promise<End> {
    if (this.stopping) return Promise.resolve('stopped');
    const id = `${this.name}-${this.asked++}`;
    return new Promise((resolve, reject) => {
      const waiting: Waiting = { id, end: resolve, isQueued: false, missing: 0 };
      this.waiting.set(id, waiting);
      this.server.queue.add('chunk', sentChunk(chunk), { jobId: id }).then(() => {
        waiting.isQueued = true;
      }, reject);
    });
  }

  private end(id: string, end: End): void {
    if (!id.startsWith(`${this.name}-`)) return;
    // After a chunk was handed out again, a late answer of its first worker no longer counts.
    this.waiting.get(id)?.end(end);
    this.waiting.delete(id);
    void this.server.queue.remove(id).catch(() => 0);
  }

  /** The reports of a chunk, with their whole runs; undefined when one of these is missing. */
  private async fetch(lines: readonly ReportLine[], chunk: Chunk): Promise<RunReport[] | undefined> {
    const reports: RunReport[] = [];
    for (const { line, took, sites, hasWhole } of lines) {
      const whole = hasWhole ? await fetchWhole(this.server.redis, line, chunk) : undefined;
      if (hasWhole && whole === undefined) return undefined;
      reports.push({ line, took, sites, whole });
    }
    for (const { line, hasWhole } of lines) if (hasWhole) await deleteWhole(this.server.redis, line);
    return reports;
  }

  /** Reads the list of workers, and looks for chunks whose end was never reported, as after a break in the connection or a restart of the server. */
  private async look(): Promise<void> {
    // While the server is away one look waits for it, and no second one starts.
    if (this.looking) return;
    this.looking = true;
    try {
      this.workers = await present(this.server.redis, 'worker');
      for (const waiting of [...this.waiting.values()]) if (waiting.isQueued) await this.lookFor(waiting);
    } finally {
      this.looking = false;
    }
  }

  private async lookFor(waiting: Waiting): Promise<void> {
    const { id } = waiting;
    const job = await this.server.queue.getJob(id);
    if (job?.finishedOn !== undefined)
      return this.end(id, job.failedReason ? { failed: job.failedReason } : { answer: job.returnvalue });
    const isThere = job !== undefined && (await job.getState()) !== 'unknown';
    waiting.missing = isThere ? 0 : waiting.missing + 1;
    if (waiting.missing >= LOOKS_UNTIL_LOST) this.end(id, 'lost');
  }
}

function threadsOf(workers: readonly Presence[]): number {
  return workers.reduce((sum, { threads }) => sum + threads, 0);
}

/** Events carry answers as text. */
function parsed(answer: unknown): unknown {
  try {
    return typeof answer === 'string' ? JSON.parse(answer) : answer;
  } catch {
    return undefined;
  }
}
