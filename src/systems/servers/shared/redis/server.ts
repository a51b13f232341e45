import type { Redis } from 'ioredis';
import type { Nanos, NodeSite, ServerBinary } from '../../toolkit.ts';
import { askOnce, REDIS_PORT } from './connection.ts';

export const REDIS_SERVER: ServerBinary = {
  binary: 'redis-server',
  beside: ['redis-cli'],
  package: 'redis-server',
  version: ['redis-server', '--version'],
};

/** Whether a server answers. */
export function answers(node: NodeSite): Promise<boolean> {
  return askOnce(node, REDIS_PORT, async (redis) => (await redis.ping()) === 'PONG');
}

/** Whether a server takes writes. */
export function isPrimary(node: NodeSite): Promise<boolean> {
  return askOnce(node, REDIS_PORT, saysPrimary);
}

/** Whether the server at the other end takes writes. */
export async function saysPrimary(redis: Redis): Promise<boolean> {
  return ((await redis.role()) as unknown[])[0] === 'master';
}

/** The time as a server sees it. */
export function serverTime(node: NodeSite): Promise<Nanos> {
  return askOnce(node, REDIS_PORT, async (redis) => {
    const [seconds, micros] = (await redis.time()).map(Number);
    return seconds! * 1e9 + micros! * 1e3;
  });
}
