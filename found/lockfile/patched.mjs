// lockfile with one change: "don't look whether it is stale" holds for a single attempt, not for all that follow.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const source = readFileSync(require.resolve('lockfile'), 'utf8').replace(
  'opts.stale = false',
  'opts = Object.assign({}, opts, { stale: false })',
);
const module = { exports: {} };
new Function('require', 'module', 'exports', source)(require, module, module.exports);
export default module.exports;
