import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { SharedNames } from '../../../src/worlds/traced/shared/shared-names.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const temporary = temporaryFolder();

test('a listing skips an entry that another process removes meanwhile', () => {
  const real = temporary('listed');
  mkdirSync(real, { recursive: true });
  for (const name of ['kept', 'removed']) writeFileSync(join(real, name), '');
  let lookups = 0;
  const disk = {
    machine: { files: { hiddenIn: () => undefined } },
    real: () => real,
    at: (_path: string, _parent: unknown, name: string) =>
      name === 'removed' && ++lookups > 1 ? undefined : { name },
  };
  const names = new SharedNames(disk as never, { parent: null, name: '' } as never);
  expect([...names.values()]).toEqual([{ name: 'kept' }]);
});
