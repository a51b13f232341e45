import type { RunPool } from '../../../run/pool/run-pool.ts';
import { Driver } from '../../driver.ts';

/** The threads of a campaign that has sent no job for this long are terminated, in ms. */
const IDLE_TIME = 60_000;

interface CampaignPool {
  readonly driver: Driver;
  activeJobs: number;
  /** When its latest job ended, on the clock of `performance.now()`. */
  lastUsed: number;
}

/** The pools of a worker. Each campaign has its own, so that its time limit stops its runs as in a local campaign, and no others. */
export class CampaignPools {
  readonly threads: number;
  private readonly newPool: () => RunPool;
  private readonly bySender = new Map<string, CampaignPool>();

  constructor(newPool: () => RunPool) {
    this.newPool = newPool;
    // A pool starts its threads only for its first run.
    this.threads = newPool().threads;
  }

  /** Whether there is no pool, and so no thread. */
  get isEmpty(): boolean {
    return this.bySender.size === 0;
  }

  /** Performs a job with the driver of its campaign. */
  async use<T>(sender: string, job: (driver: Driver) => Promise<T>): Promise<T> {
    const own = this.bySender.getOrInsertComputed(sender, () => ({
      driver: new Driver(this.newPool()),
      activeJobs: 0,
      lastUsed: 0,
    }));
    own.activeJobs++;
    try {
      return await job(own.driver);
    } finally {
      own.activeJobs--;
      own.lastUsed = performance.now();
    }
  }

  /** Ends the runs of the campaigns that are over, and closes the pools that are no longer needed. */
  async sweep(hasEnded: (sender: string) => Promise<boolean>): Promise<void> {
    for (const [sender, own] of this.bySender) {
      const { driver } = own;
      if (!driver.isCutShort && (await hasEnded(sender))) void driver.finishEarly();
      if (own.activeJobs > 0 || !(driver.isCutShort || performance.now() - own.lastUsed > IDLE_TIME))
        continue;
      this.bySender.delete(sender);
      await driver.pool.close();
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.bySender.values().map(({ driver }) => driver.pool.stop()));
  }

  async close(): Promise<void> {
    await Promise.all(this.bySender.values().map(({ driver }) => driver.pool.close()));
  }
}
