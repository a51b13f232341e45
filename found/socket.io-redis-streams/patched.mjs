// The adapter with one change: it looks up where the stream ends once, not with each read until one brings something.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const { resolve } = createRequire(import.meta.url);
const require = createRequire(resolve('@socket.io/redis-streams-adapter'));
const source = readFileSync(require.resolve('./adapter.js'), 'utf8').replace(
  'let response =',
  () => `if (offset === '$')
    offset = (await redisClient.xRevRange(streamName, '+', '-', { COUNT: 1 }))[0]?.id ?? '0';
  let response =`,
);
const module = { exports: {} };
new Function('require', 'module', 'exports', source)(require, module, module.exports);
export const { createAdapter } = module.exports;
