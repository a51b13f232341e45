import { versionOf } from '../../../../histories/stored-version.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { InvariantError } from '../../../core/faults/invariant.ts';
import { StoreError } from '../../../store/store-error.ts';
import type { RunPool } from '../../pool/run-pool.ts';
import { build } from '../build.ts';
import type { Chunk } from '../chunk.ts';
import { performChunk } from '../local-executor.ts';
import { type ChunkAnswer, readChunk } from './messages.ts';
import type { Refuse } from './own-systems.ts';
import { announce, present } from './presence.ts';
import { connectQueue, GIVEN_BACK, shownUrl } from './redis.ts';
import { storeWhole } from './whole-runs.ts';

/** Time that chunks under way have to end by themselves when a worker is stopped (ms). */
const GRACE = 10_000;

/** Number of refusals that are logged, so that nonsense in the queue can't fill the log. */
const MAX_LOGGED = 20;

/** A worker at a queue. */
export interface Serving {
  /** Number of chunks that it has performed. */
  readonly chunks: number;
  /** Settles once the disk of this machine or an assertion fails. After that no more chunks are taken, and the worker should be stopped. */
  readonly failed: Promise<StoreError | InvariantError>;
  /** Takes no more chunks, and ends once those under way are over. */
  stop(): Promise<void>;
}

/** Rules for jobs that a worker refuses. */
export interface Refusing {
  readonly refuse: Refuse;
  /** Called once for each reason. */
  readonly onRefusal: (reason: string) => void;
}

/**
 * Takes chunks from a queue and performs them on the threads of a pool, until `stop`. Throws a `UsageError` when the
 * campaigns at the queue are of another build only.
 */
export async function serveQueue(
  url: string,
  pool: RunPool,
  { refuse, onRefusal }: Refusing,
): Promise<Serving> {
  const server = await connectQueue(url);
  const presence = await announce(server.redis, 'worker', { threads: pool.threads });
  const campaigns = await present(server.redis, 'campaign');
  if (campaigns.length > 0 && campaigns.every((other) => other.build !== build())) {
    const { build: theirs, campaign, id } = campaigns[0]!;
    // The announcement stays, so that the campaign can name the worker that it refused.
    await server.close();
    throw new UsageError(
      `refused: campaign ${campaign} of ${id} at ${shownUrl(url)} runs momus ${theirs}, this is ${build()}; ` +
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
    if (!logged.has(reason) && logged.size < MAX_LOGGED) onRefusal(reason);
    logged.add(reason);
  };
  const worker = await server.worker(async (job): Promise<ChunkAnswer> => {
    const chunk = read(job, log);
    const refused = refuse(chunk.spec.system);
    if (refused !== undefined) {
      log(refused);
      return { refused: `worker ${presence.id} ${refused}` };
    }
    const reports = await performChunk(chunk, pool).catch((error) => {
      if (!(error instanceof StoreError || error instanceof InvariantError)) throw error;
      // The next chunk would fail as well.
      void worker.pause(true);
      fail(error);
      throw error instanceof InvariantError ? error : new Error(`${GIVEN_BACK}${error.problem}`);
    });
    if (reports.length === 0) throw new Error(`${GIVEN_BACK}this worker was stopped`);
    for (const { line, whole } of reports)
      if (whole !== undefined) await storeWhole(server.redis, line, whole);
    chunks++;
    return {
      reports: reports.map(({ whole, ...report }) => ({ ...report, hasWhole: whole !== undefined })),
      ...versionOf('message'),
    };
  }, pool.threads);
  return {
    failed,
    get chunks() {
      return chunks;
    },
    async stop() {
      const impatient = setTimeout(() => void pool.stop(), GRACE);
      // Without the server no answer can be sent.
      if (server.redis.status === 'ready') await worker.close();
      clearTimeout(impatient);
      await presence.stop();
      await server.close();
    },
  };
}

/** The chunk in a job. Its campaign learns from the queue that a job failed. */
function read(job: unknown, log: (reason: string) => void): Chunk {
  try {
    return readChunk(job);
  } catch (error) {
    if (error instanceof UsageError) log(`refuses ${error.message}`);
    throw error;
  }
}
