// simple-get with one change: an answer that only closes, without its end, is an error.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const { resolve } = createRequire(import.meta.url);
const require = createRequire(resolve('simple-get'));
const source = readFileSync(resolve('simple-get'), 'utf8').replace(
  'concat(res, ',
  `cb = once(cb);
    require('stream').finished(res, (err) => { if (err) cb(err) });
    concat(res, `,
);
const module = { exports: {} };
new Function('require', 'module', source)(require, module);
export default module.exports;
