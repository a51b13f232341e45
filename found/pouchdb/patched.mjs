// pouchdb-replication with two changes.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const source = readFileSync(require.resolve('pouchdb-replication'), 'utf8')
  // An attempt that was given up asks for no more changes.
  .replace('!changesPending &&', '!replicationCompleted && !changesPending &&')
  // Progress that can't be shown is no reason to end the process.
  .replace(/total_items\n {6}\}\);\n {4}\}\);/, 'total_items });\n}).catch(function () {});');

const module = { exports: {} };
new Function('require', 'module', 'exports', source)(require, module, module.exports);
export default module.exports;
