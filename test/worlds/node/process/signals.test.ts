// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { runFiles } from '../world.ts';

test('a program hears the signals that it sends to itself, and shuts down in order', () => {
  const { stdout, code } = runFiles({
    'server.cjs': `
      const server = require('node:http').createServer().listen(80, () => process.kill(process.pid, 'SIGTERM'));
      process.on('SIGTERM', (signal) => { console.log(signal); server.close(() => console.log('closed')); });
      process.on('exit', (code) => console.log('exit', code));
    `,
  });
  expect(stdout).toBe('SIGTERM\nclosed\nexit 0\n');
  expect(code).toBe(0);
});

test('a signal that nobody handles ends the program at once', () => {
  const { stdout, code } = runFiles({
    'main.cjs': `process.on('exit', () => console.log('exit')); process.kill(process.pid, 'SIGTERM'); console.log('went on');`,
  });
  expect(stdout).toBe('');
  expect(code).toBe(128 + 15);
});

test('signal 0 tells whether a process lives', () => {
  const { stdout } = runFiles({
    'main.cjs': `
      console.log(process.kill(process.pid, 0));
      try { process.kill(99, 0); } catch ({ code }) { console.log(code); }
    `,
  });
  expect(stdout).toBe('true\nESRCH\n');
});
