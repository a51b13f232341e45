import type { Protocol } from './protocol.ts';

/** The network protocols that Momus decodes. */
export const PROTOCOLS: readonly Protocol[] = [];
