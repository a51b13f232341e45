import { createHash } from 'node:crypto';

/** Returns the digest of bytes in the format of registries and archives: `sha256:...`. */
export function digestOf(bytes: Buffer): string {
  return `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
}

/** Returns the digest of a stream's contents. */
export async function digestOfStream(parts: AsyncIterable<Buffer>): Promise<string> {
  const hash = createHash('sha256');
  for await (const part of parts) hash.update(part);
  return `sha256:${hash.digest('hex')}`;
}
