import { createRequire } from 'node:module';

export type { Answer, Packet, Question } from 'dns-packet';

/** The package `dns-packet`, loaded with `require`. An `import` would scan its source for exports, which takes longer than loading it. */
export const {
  decode,
  encode,
  streamDecode,
  streamEncode,
  RECURSION_AVAILABLE,
  RECURSION_DESIRED,
  TRUNCATED_RESPONSE,
} = createRequire(import.meta.url)('dns-packet') as typeof import('dns-packet');
