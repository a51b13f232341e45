// The Redis key with which a campaign signals its end to the workers.
import type { Redis } from 'ioredis';
import { PREFIX, RESULT_TTL } from './redis.ts';

const keyOf = (sender: string): string => `${PREFIX}:ended:${sender}`;

/** Asks the workers to end the active jobs of this sender, and to start no others. */
export async function announceEnd(redis: Redis, sender: string): Promise<void> {
  await redis.set(keyOf(sender), '', 'EX', RESULT_TTL);
}

export async function hasEnded(redis: Redis, sender: string): Promise<boolean> {
  return (await redis.exists(keyOf(sender))) > 0;
}
