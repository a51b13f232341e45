// @module-tag slow
// @module-tag traced
import { expect, test } from 'vitest';
import { PYTHON, TRACING } from '../../../suite/requirements.ts';
import { withMachine } from '../../traced/run-program.ts';
import { CHANGES, watch } from './watch.ts';

test.runIf(TRACING.isMet() && PYTHON.isMet())(
  'a traced program’s reads and changes of data are calls',
  async () => {
    const { watched, changes } = withMachine(1, (machine, run) => {
      run('/bin/sh', '-c', `echo '{"n":1}' > count.json`);
      const watched = watch(machine, '/node');
      void watched.contents.begin();
      const { output } = run(
        '/usr/bin/python3',
        '-IS',
        '-c',
        `
import json, os
n = json.load(open('count.json'))['n']
with open('draft-81.tmp', 'w') as draft: json.dump({'n': n + 1}, draft)
os.rename('draft-81.tmp', 'count.json')
print('saved', file=open('app.log', 'a'))
os.makedirs('orders/17')
os.listdir('orders')`,
      );
      expect(output).toBe('');
      return { watched, changes: watched.contents.changes() };
    });
    expect(watched.lines()).toEqual([
      'read count.json',
      'open draft-#.tmp',
      'write draft-#.tmp',
      'rename draft-#.tmp to count.json',
      'stat orders',
      'mkdir orders',
      'mkdir orders/#',
      'list orders',
    ]);
    expect(await changes).toEqual(CHANGES);
  },
);
