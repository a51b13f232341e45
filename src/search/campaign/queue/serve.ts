import { once } from 'node:events';
import { versionOf } from '../../../../histories/stored-version.ts';
import { isDiskError } from '../../../core/errors/machine-error.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { InvariantError } from '../../../core/faults/invariant.ts';
import { missingSecrets } from '../../../core/spec/secret-parameters.ts';
import { isUserError } from '../../../run/perform/describe-error.ts';
import type { StoppedRun } from '../../../run/pool/run-task.ts';
import { StoreError } from '../../../store/store-error.ts';
import { performChunk } from '../../executor/local-executor.ts';
import { diskFailure } from '../../executor/run-report.ts';
import { buildId } from '../build.ts';
import type { CampaignPools } from './campaign-pools.ts';
import { codeOf } from './code-of.ts';
import { hasEnded } from './ending.ts';
import { type ChunkAnswer, type ReceivedChunk, readChunk } from './messages.ts';
import type { Refuse } from './own-systems.ts';
import { announce, liveProcesses } from './presence.ts';
import { connectQueue, REQUEUE_PREFIX, shownUrl } from './redis.ts';
import { storeWhole } from './whole-runs.ts';

/** How long active chunks get to finish when a worker is stopped, in ms. */
const GRACE = 10_000;

/** Maximum number of distinct rejections to log, so that garbage in the queue cannot flood the log. */
const MAX_LOGGED = 20;

/** After a rejection, a worker takes no job for this long, in ms, so that a worker that can run the job gets it. */
const REFUSAL_PAUSE = 1_000;

/** How often a worker checks whether its campaigns have ended, in ms. */
const POLL_INTERVAL = 500;

/** A running queue worker. */
export interface Serving {
  /** Number of chunks that it has performed. */
  readonly chunks: number;
  /** Resolves if this machine's disk or an internal assertion fails. The worker then takes no more chunks, and should be stopped. */
  readonly failed: Promise<StoreError | InvariantError>;
  /** Stops taking chunks, and resolves once the active chunks have finished. */
  stop(): Promise<void>;
}

/** Decides which jobs a worker rejects, and reports the rejections. */
export interface Refusing {
  readonly refuse: Refuse;
  /** Called once for each reason. */
  readonly onRefusal: (reason: string) => void;
}

/**
 * Takes chunks from a queue and performs them, until `stop` is called. Throws a `UsageError` if all campaigns on
 * the queue run a different build.
 */
export async function serveQueue(
  url: string,
  pools: CampaignPools,
  { refuse, onRefusal }: Refusing,
): Promise<Serving> {
  const server = await connectQueue(url);
  const presence = await announce(server.redis, 'worker', { threads: pools.threads });
  const campaigns = await liveProcesses(server.redis, 'campaign');
  if (campaigns.length > 0 && campaigns.every((other) => other.build !== buildId())) {
    const { build: otherBuild, campaign, id } = campaigns[0]!;
    // Leave the heartbeat key in place, so that the campaign can report the mismatched worker.
    await server.close();
    throw new UsageError(
      `refused: campaign ${campaign} of ${id} at ${shownUrl(url)} runs momus ${otherBuild}, this is ${buildId()}; ` +
        'install the same one on both machines',
    );
  }
  let chunks = 0;
  let fail = (_: StoreError | InvariantError) => {};
  const failed = new Promise<StoreError | InvariantError>((resolve) => {
    fail = resolve;
  });
  const logged = new Set<string>();
  const log = (reason: string) => {
    if (logged.has(reason) || logged.size >= MAX_LOGGED) return;
    logged.add(reason);
    onRefusal(reason);
  };
  let pauseTimer: NodeJS.Timeout | undefined;
  let isEnding = false;
  const giveBack = (reason: string): ChunkAnswer => {
    void worker.pause(true);
    clearTimeout(pauseTimer);
    pauseTimer = setTimeout(() => isEnding || worker.resume(), REFUSAL_PAUSE).unref();
    return { refused: `worker ${presence.id} ${reason}`, worker: presence.id };
  };
  const worker = await server.worker(async (job): Promise<ChunkAnswer> => {
    const chunk = parseJob(job, log);
    const { sender = '' } = chunk;
    const signature = { worker: presence.id, ...versionOf('message') };
    if (await hasEnded(server.redis, sender)) return { reports: [], stopped: [], ...signature };
    if (chunk.excluded?.includes(presence.id)) return giveBack('is excluded');
    const giveUp = (error: unknown): never => {
      if (!(error instanceof StoreError || error instanceof InvariantError)) throw error;
      // Stop taking jobs, because the next chunk would fail too.
      isEnding = true;
      void worker.pause(true);
      fail(error);
      throw error instanceof InvariantError ? error : new Error(`${REQUEUE_PREFIX}${error.problem}`);
    };
    const refused = refuse(chunk.spec) ?? (await whyOtherCode(chunk).catch(giveUp));
    if (refused !== undefined) {
      log(refused);
      return giveBack(refused);
    }
    const stopped: StoppedRun[] = [];
    const results = await pools
      .use(sender, (driver) => performChunk(chunk, driver, (run) => stopped.push(run)))
      .catch(giveUp);
    const reports = results.flatMap(({ further = [], ...report }) => [
      report,
      ...further.map((one) => ({ ...one, line: { ...one.line, origin: 'extra' as const } })),
    ]);
    const isLast = await hasEnded(server.redis, sender);
    if (reports.length === 0 && !isLast) throw new Error(`${REQUEUE_PREFIX}this worker was stopped`);
    for (const { line, whole } of reports)
      if (whole !== undefined) await storeWhole(server.redis, line, whole);
    chunks++;
    return {
      reports: reports.map(({ whole, ...report }) => ({ ...report, hasWhole: whole !== undefined })),
      ...(isLast && { stopped }),
      ...signature,
    };
  }, pools.threads);
  const timer = setInterval(() => {
    // Without Redis, the requests would pile up.
    if (server.redis.status === 'ready')
      pools.sweep((sender) => hasEnded(server.redis, sender)).catch(() => {});
  }, POLL_INTERVAL);
  return {
    failed,
    get chunks() {
      return chunks;
    },
    async stop() {
      isEnding = true;
      const graceTimer = setTimeout(() => void pools.stop(), GRACE);
      // Wait for the active jobs only while Redis is up, since their results cannot be sent otherwise.
      if (server.redis.status === 'ready')
        await Promise.race([worker.close(), once(server.redis, 'close').catch(() => {})]);
      clearTimeout(graceTimer);
      clearInterval(timer);
      await presence.stop();
      await server.close();
    },
  };
}

/** Returns why this machine would test other code than the campaign's machine, or undefined. */
async function whyOtherCode({ spec, code }: ReceivedChunk): Promise<string | undefined> {
  const missing = missingSecrets(spec);
  if (missing !== undefined) return `cannot run ${spec.system}: ${missing}`;
  try {
    if (code === (await codeOf(spec))) return undefined;
    return `has other modules, programs or variables for ${spec.system} than the campaign; install the same files on both machines`;
  } catch (error) {
    if (isDiskError(error)) throw diskFailure((error as Error).message);
    if (!isUserError(error)) throw error;
    return `cannot run ${spec.system}: ${(error as Error).message.split('\n')[0]}`;
  }
}

/** Parses a job as a chunk. An invalid job is logged and rethrown, so that the queue reports it to its campaign as failed. */
function parseJob(job: unknown, log: (reason: string) => void): ReceivedChunk {
  try {
    return readChunk(job);
  } catch (error) {
    if (error instanceof UsageError) log(`refuses ${error.message}`);
    throw error;
  }
}
