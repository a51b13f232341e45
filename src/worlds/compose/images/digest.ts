import { createHash } from 'node:crypto';

/** Digest of bytes as registries and archives write it: `sha256:...` */
export function digestOf(bytes: Buffer): string {
  return `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
}

/** Digest of all that a stream contains. */
export async function digestOfStream(parts: AsyncIterable<Buffer>): Promise<string> {
  const hash = createHash('sha256');
  for await (const part of parts) hash.update(part);
  return `sha256:${hash.digest('hex')}`;
}
