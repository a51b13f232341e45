import type { Redis } from 'ioredis';
import type { Locator } from '../shared/redis/client.ts';
import { askOnce, connect } from '../shared/redis/connection.ts';
import { saysPrimary } from '../shared/redis/server.ts';
import type { NodeSite } from '../toolkit.ts';

/** The name by which the sentinels know the primary and its replicas. */
export const GROUP = 'momus';

export const SENTINEL_PORT = 26379;

/** Asks the sentinel on the node at hand who the primary is, and stays with that one until an error. */
export class PrimaryLocator implements Locator {
  private readonly isStandalone: boolean;
  private primary: Redis | null = null;

  /** `isStandalone`: there is no sentinel, and the node itself is the primary. */
  constructor(isStandalone: boolean) {
    this.isStandalone = isStandalone;
  }

  async locate(node: NodeSite): Promise<Redis> {
    this.primary ??= await (this.isStandalone ? connect(node.address) : connectToPrimary(node));
    return this.primary;
  }

  forget(redis: Redis): void {
    redis.disconnect();
    if (this.primary === redis) this.primary = null;
  }

  close(): void {
    this.primary?.disconnect();
    this.primary = null;
  }
}

/**
 * A sentinel may still name a primary that has become a replica, which answers reads with what is old. So the server is
 * asked too, as Redis demands of clients; one that is made a replica later loses its clients by that.
 */
async function connectToPrimary(node: NodeSite): Promise<Redis> {
  const redis = await connect(await primaryBy(node));
  try {
    if (await saysPrimary(redis)) return redis;
    throw new Error('no primary is known');
  } catch (error) {
    redis.disconnect();
    throw error;
  }
}

/** The address of the primary, as the sentinel on this node sees it. */
async function primaryBy(node: NodeSite): Promise<string> {
  const answer = await askOnce(node, SENTINEL_PORT, (sentinel) =>
    sentinel.call('SENTINEL', 'get-master-addr-by-name', GROUP),
  );
  if (!Array.isArray(answer)) throw new Error('no primary is known');
  return String(answer[0]);
}
