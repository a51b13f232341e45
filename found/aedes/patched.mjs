// aedes-persistence with one change: an answer that names no broker belongs to no other such answer.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const { resolve } = createRequire(import.meta.url);
const require = createRequire(resolve('aedes-persistence'));
const source = readFileSync(require.resolve('./asyncPersistence.js'), 'utf8').replace(
  'if (temp.brokerId === packet.brokerId)',
  'if (packet.brokerId !== undefined && temp.brokerId === packet.brokerId)',
);
const module = { exports: {} };
new Function('require', 'module', source)(require, module);

const { CallBackPersistence } = require('./callBackPersistence.js');
export default () => new CallBackPersistence(() => new module.exports());
