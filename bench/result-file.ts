import { writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { ROOT } from './as-user.ts';

/** Replaces `bench/results/NAME.tsv` with the command, the hardware and these rows. The first row is the header. */
export function writeResults(
  benchmark: string,
  rows: readonly (readonly string[])[],
  name: string = benchmark,
): void {
  const lines = [
    ['# npm run bench --', benchmark, ...process.argv.slice(2)].join(' '),
    `# ${cpus()[0]?.model}, Node.js ${process.version}`,
    ...rows.map((cells) => cells.map((cell) => cell.replace(/\s/g, ' ')).join('\t')),
  ];
  writeFileSync(join(ROOT, 'bench/results', `${name}.tsv`), `${lines.join('\n')}\n`);
}
