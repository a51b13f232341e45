// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { runFiles } from '../world.ts';

const MAIN = `
  try { require('fast').run(); } catch (error) { console.log(error.message.replace(/^.*node_modules|;.*/g, '')); }
  const { open } = require('leveldown');
  console.log('loaded');
  try { open(); } catch (error) { console.log(error.message.replace(/^.*node_modules|;.*/g, '')); }
`;

test('native code is refused when it is loaded, and that of databases which are seldom opened when it is used', () => {
  const { stdout, stderr } = runFiles({
    'main.cjs': MAIN,
    'node_modules/fast/index.js': "module.exports = require('./fast.node')",
    'node_modules/fast/fast.node': 'machine code',
    'node_modules/leveldown/index.js': "module.exports = require('./level.node')",
    'node_modules/leveldown/level.node': 'machine code',
  });
  expect(stderr).toBe('');
  expect(stdout.split('\n')).toEqual([
    "/fast/fast.node is native code, which can't be used in a simulation",
    'loaded',
    "/leveldown/level.node is native code, which can't be used in a simulation",
    '',
  ]);
});
