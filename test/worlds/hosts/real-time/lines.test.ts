// @module-tag slow
// @module-tag serial
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { counter } from '../../../../checkers/index.ts';
import { runInRealTime } from '../../../../src/worlds/hosts/real-time/run-in-real-time.ts';
import { runInWorker } from '../../../../src/worlds/hosts/worker-process/run-in-worker.ts';
import { whyNoLinuxWorld } from '../../../../src/worlds/local/support.ts';
import { whyNoVirtualTime } from '../../../../src/worlds/traced/support.ts';
import { check } from '../../../checkers/story.ts';
import { inWorld } from '../../../suite/tags.ts';
import { hasPython } from '../../stdio/has-python.ts';
import { projectWith } from '../project-with.ts';

const FILES = {
  'it.test.mjs': `
import { test } from 'momus/test';
test('it', async ({ host, sleep, faults }) => {
  await host('full').start('python3', 'worker.py');
  await host('client').start('sh', 'client.sh');
  await sleep('1 s');
});`,
  // Four processes write at once, one of which is killed amid a line.
  'worker.py': `
import json, os, signal
def say(out, **line): out.write(json.dumps(line) + '\\n'); out.flush()
children = []
for name in 'abcd':
    child = os.fork()
    if child == 0:
        with open(os.environ['MOMUS_OUTPUT'], 'w') as out:
            for i in range(50):
                say(out, type='invoke', f='add', value=1, process=name)
                say(out, type='ok', process=name)
            if name == 'd':
                out.write('{"always": "half a li'); out.flush()
                os.kill(os.getpid(), signal.SIGKILL)
            say(out, always=name, holds=name != 'c', details={'ä': 1}, at='worker.py:15')
        os._exit(0)
    children.append(child)
for child in children: os.waitpid(child, 0)
with open(os.environ['MOMUS_OUTPUT'], 'a') as out: say(out, type='invoke', f='read')
with open(os.environ['MOMUS_OUTPUT'], 'a') as out: say(out, type='ok', value=200)`,
  'client.sh': `
echo '{"sometime":"mistyped"}' >> $MOMUS_OUTPUT
printf '{"sometimes":"without an end"}' > $MOMUS_OUTPUT
printf '{"reachable":"too"}' > $MOMUS_OUTPUT`,
};

const folder = () => join(projectWith([], FILES), 'it.test.mjs');
const run = {
  virtual: () => runInWorker({ file: folder(), test: 'it', seed: 1, traced: 'as needed' }),
  linux: () => runInRealTime({ file: folder(), test: 'it', seed: 1 }, 'linux'),
};
const unsupported = { virtual: await whyNoVirtualTime(), linux: whyNoLinuxWorld() };

for (const world of ['virtual', 'linux'] as const)
  test(
    `in the ${world} world programs in any language write what momus/test would have said`,
    inWorld(world),
    async ({ skip }) => {
      skip(
        unsupported[world] !== undefined || !hasPython,
        `needs Python and the ${world} world: ${unsupported[world]}`,
      );
      const { history, thrown } = await run[world]();
      expect(thrown).toBeUndefined();
      const said = Array.from({ length: history.length }, (_, i) => i)
        .filter((i) => ['promise', 'line/unread'].includes(history.fName(i)))
        .map((i) => [history.node(i), history.value(i)]);
      expect(said).toHaveLength(6);
      expect(said).toEqual(
        expect.arrayContaining([
          ['full', { promise: 'always', name: 'c', held: false, details: "{ 'ä': 1 }", at: 'worker.py:15' }],
          ['client', { promise: 'sometimes', name: 'without an end', held: true }],
          ['client', { promise: 'reachable', name: 'too', held: true }],
          [
            'client',
            {
              line: '{"sometime":"mistyped"}',
              program: 'sh',
              why: expect.stringContaining('did you mean "sometimes"'),
            },
          ],
        ]),
      );
      const verdict = check(counter(), history);
      expect([verdict.valid, verdict.counts.adds]).toEqual([true, 200]);
    },
  );
