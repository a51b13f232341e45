// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { runFiles } from '../world.ts';

test('jest can copy `process`, and its probe for `find` fails as if that were not installed', () => {
  const ran = runFiles({
    'main.cjs': `process.constructor.call({});
require('node:child_process')
  .spawn('find', '. -type f ( -iname *.ts -o -iname *.js )'.split(' '))
  .on('error', ({ code }) => console.log(code));`,
  });
  expect(ran).toMatchObject({ stdout: 'ENOENT\n', stderr: '', code: 0 });
});
