// dying-writer.ts FILE MOMENT: flushes 1,000 events, and gets SIGKILL at that moment of writing one more.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { JsonlWriter } from '../../histories/json/jsonl-writer.ts';

/** How many bytes of the last write reach the file. */
const WRITTEN: Readonly<Record<string, (length: number) => number>> = {
  before: () => 0,
  'halfway through': (length) => Math.floor(length / 2),
  'one byte before the end of': (length) => length - 1,
};

const [file, moment] = process.argv.slice(2);
const writer = new JsonlWriter(file!, { batch: 2000 });
const append = (index: number, value: unknown): void =>
  writer.append({ index, time: index, process: index % 7, type: 'invoke', f: 'write', value });

for (let index = 0; index < 1000; index++) append(index, `value ${index}`);
writer.flush();

const { writeSync } = fs;
Object.assign(fs, {
  writeSync(fd: number, bytes: Uint8Array): void {
    writeSync(fd, bytes.subarray(0, WRITTEN[moment!]!(bytes.length)));
    process.kill(process.pid, 'SIGKILL');
  },
});
syncBuiltinESMExports();
// The event is long, so that half of its gzip member decodes to a part of its line.
append(1000, [...Array(1000).keys()]);
writer.flush();
