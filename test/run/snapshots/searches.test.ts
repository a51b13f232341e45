// @module-tag slow
import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { PYTHON } from '../../suite/requirements.ts';
import { keepWarm, textAt } from '../../suite/warm-commands.ts';

const hasSnapshots = (await whyNoVirtualTime()) === undefined && process.arch === 'x64';
keepWarm();
const temporary = temporaryFolder();

const FLAGS = '--world virtual --nodes 2 --rate 20 --nemesis none --time-limit 1s --settle 0s'.split(' ');

test.runIf(hasSnapshots && PYTHON.isMet())(
  'why and shrink explain a stored failure of traced servers from its history',
  { tags: ['needs-x64'], timeout: 600_000 },
  async () => {
    const project = temporary('project');
    mkdirSync(project);
    copyFileSync(join(import.meta.dirname, 'slow-store.mjs'), join(project, 'slow-store.mjs'));
    const momus = (...args: string[]) => textAt(project, ...args);
    expect(await momus('test', 'slow-store.mjs', ...FLAGS, '--seed', '1', '--no-report')).toMatchObject({
      code: 1,
    });

    const why = await momus('why', 'slow-store-1', '--no-report');
    expect(why).toMatchObject({ code: 1, text: expect.stringContaining('under every seed tried') });

    const shrunk = await momus('shrink', 'slow-store-1', '--threads', '1');
    expect(shrunk).toMatchObject({ code: 1, text: expect.stringContaining('1 stale-read') });
    expect(shrunk.text).toMatch(/clients: operations [12] · faults 0 · nodes 2/);
  },
);
