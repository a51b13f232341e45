import type { RandomStream } from '../../world/random.ts';
import type { Backend } from '../tools/backend.ts';

/** Creates the source of a test's random numbers. Each name has a stream of its own, so that draws by one name never change those by another. */
export function drawsFrom(own: RandomStream): Backend['random'] {
  const named = new Map<string, RandomStream>();
  return (name) => {
    if (name === undefined) return own.float();
    const stream = named.get(name) ?? own.fork(name);
    named.set(name, stream);
    return stream.float();
  };
}
