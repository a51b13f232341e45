import type { Protocol } from './protocol.ts';
import { REDIS } from './redis/redis.ts';

/** The network protocols that Momus decodes. */
export const PROTOCOLS: readonly Protocol[] = [REDIS];
