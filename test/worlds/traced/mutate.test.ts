// @module-tag slow
// @module-tag traced
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { momus } from '../../cli/momus.ts';
import { DATABASE, TESTS } from '../../cli/mutate-project.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const unsupported = await whyNoVirtualTime();
const temporary = temporaryFolder();

test.runIf(unsupported === undefined).each(['ignore-fsync', 'old-data', 'empty-data'])(
  'the sabotage %s loses the data of a traced program',
  async (kind) => {
    const project = temporary(kind);
    mkdirSync(project);
    writeFileSync(join(project, 'db.mjs'), DATABASE.replace("'/data'", "process.env.HOME + '/data'"));
    const file = join(project, 'db.test.mjs');
    writeFileSync(file, TESTS);
    const flags = ['-t', 'reads last', '--world', 'virtual', '--store', join(project, '.momus')];
    const { code, out } = await momus('test', file, ...flags, '--sabotage', `${kind}:db`);
    expect(out).toContain('✗ lost');
    expect(code).toBe(1);
  },
);
