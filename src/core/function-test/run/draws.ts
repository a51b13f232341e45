import type { RandomStream } from '../../world/random.ts';
import type { Backend } from '../tools/backend.ts';

/** Creates a test's source of random numbers. Each name has its own stream, so draws under one name never affect another. */
export function drawsFrom(defaultStream: RandomStream): Backend['random'] {
  const named = new Map<string, RandomStream>();
  return (name) => {
    if (name === undefined) return defaultStream.float();
    const stream = named.get(name) ?? defaultStream.fork(name);
    named.set(name, stream);
    return stream.float();
  };
}
