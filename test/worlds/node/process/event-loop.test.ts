// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import { project } from '../project.ts';
import { runFiles, runPrograms } from '../world.ts';

test('a process that was busy begins its next round with the timers that are due', () => {
  const ran = runFiles({
    'main.cjs': `
      setImmediate(() => {
        setTimeout(() => console.log('timer'), 1);
        setImmediate(() => console.log('immediate'));
        for (const end = Date.now() + 3; Date.now() < end; );
      });
    `,
  });
  expect(ran.stdout).toBe('timer\nimmediate\n');
});

test('a timer without a reference keeps no process alive: a client that has its answer ends at once', () => {
  const cwd = project({
    'server.cjs': "require('http').createServer((_, answer) => answer.end('hello')).listen(80);",
    'client.cjs': "require('http').get('http://server', (answer) => answer.pipe(process.stdout));",
  });
  const { client } = runPrograms({ server: 'server.cjs', client: 'client.cjs' }, { cwd, time: 9 * SECOND });
  expect(client.stdout).toBe('hello');
  expect(client.endedAt).toBeLessThan(SECOND);
});
