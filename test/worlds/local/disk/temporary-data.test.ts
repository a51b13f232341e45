import { spawn } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryData } from '../../../../src/worlds/local/disk/temporary-data.ts';

test.runIf(process.platform === 'linux')(
  'only a temporary file that is open for writing may hold data',
  () => {
    const folder = mkdtempSync('/var/tmp/momus-test-');
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const find = (name: string, mode: string, logs = '/logs') => {
      writeFileSync(`${folder}/${name}`, 'x');
      const file = openSync(`${folder}/${name}`, mode);
      const child = spawn('sh', ['-c', 'read line'], { stdio: ['pipe', 'ignore', 'ignore', file] });
      closeSync(file);
      const found = temporaryData([child.pid!], logs);
      child.kill();
      return found;
    };
    expect(find('data', 'a')).toBe(`${folder}/data`);
    expect([find('data', 'r'), find('server.pid', 'a'), find('log', 'a', folder)]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  },
);
