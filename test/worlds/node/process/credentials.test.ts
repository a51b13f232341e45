// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { runFiles } from '../world.ts';

test('a program is an ordinary user and becomes no other, nor does the simulator', () => {
  const before = [process.getuid?.(), process.geteuid?.()];
  const ran = runFiles({
    'main.cjs': `
      for (const [call, ...args] of [
        ['setuid', 1000], ['setuid', 'user'], ['setuid', 'root'], ['seteuid', 0], ['setgid', 33], ['setegid', 'no-such-group'],
        ['setgroups', [33]], ['initgroups', 'user', 33],
      ])
        try {
          process[call](...args);
          console.log(call, 'done');
        } catch ({ code, syscall }) {
          console.log(call, code, syscall);
        }
      console.log(process.getuid(), process.geteuid(), process.getgroups());
    `,
  });
  expect(ran.stdout).toBe(
    [
      ...[
        'setuid done',
        'setuid done',
        'setuid EPERM setuid',
        'seteuid EPERM seteuid',
        'setgid EPERM setgid',
      ],
      ...[
        'setegid ERR_UNKNOWN_CREDENTIAL undefined',
        'setgroups EPERM setgroups',
        'initgroups EPERM initgroups',
      ],
      '1000 1000 [ 1000 ]\n',
    ].join('\n'),
  );
  expect([process.getuid?.(), process.geteuid?.()]).toEqual(before);
});
