// `npm run bench -- speed [ROW ...] [--against CHECKOUT] [--passes N]`: the CPU time of whole commands, and its ratio to that of another built checkout.
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { cpus, loadavg, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ROOT } from '../as-user.ts';
import { bareStop } from './bare-stop.ts';
import { median, ROWS, type Row } from './rows.ts';
import { measureTree, type TreeCpu } from './tree-cpu.ts';

const { values, positionals } = parseArgs({
  options: { against: { type: 'string' }, passes: { type: 'string', default: '1' } },
  allowPositionals: true,
});
const other = values.against === undefined ? undefined : resolve(process.env.INIT_CWD ?? '.', values.against);
const passes = Number(values.passes);
if (!Number.isInteger(passes) || passes < 1)
  fail(`--passes: expected a positive integer, got ${values.passes}`);
const unknown = positionals.filter((name) => !ROWS.some((row) => row.name === name));
if (unknown.length > 0)
  fail(`unknown row ${unknown[0]}; the rows are ${ROWS.map(({ name }) => name).join(', ')}`);
if (other !== undefined && !existsSync(join(other, 'dist/src/cli/main.js')))
  fail(`${other} is not a built checkout`);

const bare: TreeCpu[] = [];
for (let i = 0; i < 9; i++) bare.push(await measureTree(['-e', '0'], ROOT));
console.log(`${cpus()[0]?.model}, Node.js ${process.version}, load ${loadavg()[0]!.toFixed(1)}`);
console.log(
  `node -e 0: ${median(bare).total.toFixed(3)} s; a bare ptrace stop: ${(bareStop() * 1e6).toFixed(1)} µs\n`,
);
console.log(
  `| command | CPU time | in the servers | tracer thread per stop |${other ? ' other checkout | speedup |' : ''}`,
);
console.log(`|---|---|---|---|${other ? '---|---|' : ''}`);
for (const row of ROWS) {
  if (positionals.length > 0 && !positionals.includes(row.name)) continue;
  try {
    console.log(`| ${[row.about, ...(await cellsOf(row))].join(' | ')} |`);
  } catch (error) {
    console.error(`${row.name} failed: ${(error as Error).message}`);
    process.exitCode = 1;
  }
}

async function cellsOf(row: Row): Promise<string[]> {
  const ownPasses: TreeCpu[] = [];
  const theirPasses: TreeCpu[] = [];
  // The checkouts alternate, because the speed of a shared machine drifts.
  for (let i = 0; i < passes; i++) {
    ownPasses.push(await measure(row, ROOT));
    if (other !== undefined) theirPasses.push(await measure(row, other));
  }
  const own = median(ownPasses);
  const cells = [seconds(own), ...(row.isTraced ? split(own) : ['', ''])];
  if (other === undefined) return cells;
  const theirs = median(theirPasses);
  const details = row.isTraced ? ` (${split(theirs).join(', ')})` : '';
  return [...cells, seconds(theirs) + details, `${(theirs.total / own.total).toFixed(1)}×`];
}

function seconds({ total }: TreeCpu): string {
  return `${total.toFixed(total < 1 ? 3 : 1)} s`;
}

function split({ total, momus, perStop }: TreeCpu): string[] {
  return [`${Math.round(100 * (1 - momus / total))} %`, `${Math.round(perStop * 1e6)} µs`];
}

async function measure(row: Row, checkout: string): Promise<TreeCpu> {
  const directory = mkdtempSync(join(tmpdir(), 'momus-bench-'));
  mkdirSync(join(directory, 'node_modules'));
  symlinkSync(checkout, join(directory, 'node_modules/momus'));
  async function momus(line: string, codes: readonly number[] = [0]): Promise<TreeCpu> {
    const used = await measureTree([join(checkout, 'bin/momus.mjs'), ...line.split(' ')], directory);
    if (codes.includes(used.code!)) return used;
    throw new Error(`momus ${line} of ${checkout} exited with ${used.code}:\n${used.output}`);
  }
  try {
    return await row.measure({ directory, momus });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function fail(message: string): never {
  console.error(message);
  process.exit(64);
}
