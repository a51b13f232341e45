// `npm run bench -- speed [ROW ...] [--against CHECKOUT] [--passes N] [--seeds N]`: the CPU time of whole commands, beside that of the same
// work without Momus and that of another built checkout. `--seeds` limits the seeds of the Node.js services.
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { cpus, loadavg, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ROOT } from '../as-user.ts';
import { bareStop } from './bare-stop.ts';
import type { Project, Row } from './row.ts';
import { median, ROWS } from './rows.ts';
import { serviceRows } from './service-rows.ts';
import { measureTree, type TreeCpu } from './tree-cpu.ts';

const { values, positionals } = parseArgs({
  options: { against: { type: 'string' }, passes: { type: 'string' }, seeds: { type: 'string' } },
  allowPositionals: true,
});
const other = values.against === undefined ? undefined : resolve(process.env.INIT_CWD ?? '.', values.against);
const passes = positiveInteger('passes') ?? 1;
const rows = [...serviceRows(positiveInteger('seeds') ?? Number.POSITIVE_INFINITY), ...ROWS];
const names = new Set(rows.map(({ name }) => name));
const unknown = positionals.find((name) => !names.has(name));
if (unknown !== undefined) fail(`unknown row ${unknown}; the rows are ${[...names].join(', ')}`);
if (other !== undefined && !existsSync(join(other, 'dist/src/cli/main.js')))
  fail(`${other} is not a built checkout`);

const bare: TreeCpu[] = [];
for (let i = 0; i < 9; i++) bare.push(await measureTree(['-e', '0'], ROOT));
console.log(`${cpus()[0]?.model}, Node.js ${process.version}, load ${loadavg()[0]!.toFixed(1)}`);
console.log(
  `node -e 0: ${median(bare).total.toFixed(3)} s; a bare ptrace stop: ${(bareStop() * 1e6).toFixed(1)} µs\n`,
);
const columns = ['command', 'CPU time', 'without Momus', 'ratio', 'peak memory', 'tracer thread per stop'];
if (other !== undefined) columns.push('other checkout', 'speedup');
console.log(`| ${columns.join(' | ')} |\n|${'---|'.repeat(columns.length)}`);
for (const row of rows) {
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
  const plainPasses: number[] = [];
  const theirPasses: TreeCpu[] = [];
  // The measurements alternate, because the speed of a shared machine drifts.
  for (let i = 0; i < passes; i++) {
    await inProject(ROOT, async (project) => {
      const measured = await row.measure(project);
      ownPasses.push(measured);
      if (row.withoutMomus !== undefined) plainPasses.push(await row.withoutMomus(project, measured));
    });
    if (other !== undefined) theirPasses.push(await inProject(other, row.measure));
  }
  const own = median(ownPasses);
  const plain = plainPasses.toSorted((a, b) => a - b)[passes >> 1];
  const cells = [
    seconds(own.total),
    ...(plain === undefined ? ['', ''] : [seconds(plain), ratio(own.total, plain)]),
    // A short command ends after too few samples.
    own.total < 1 ? '' : `${Math.round(own.megabytes)} MB`,
    row.isTraced ? `${Math.round(own.perStop * 1e6)} µs` : '',
  ];
  if (other === undefined) return cells;
  const theirs = median(theirPasses).total;
  return [...cells, seconds(theirs), ratio(theirs, own.total)];
}

function seconds(time: number): string {
  return `${time.toFixed(time < 1 ? 2 : 1)} s`;
}

function ratio(time: number, reference: number): string {
  return `${(time / reference).toFixed(1)}×`;
}

async function inProject<T>(checkout: string, act: (project: Project) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'momus-bench-'));
  mkdirSync(join(directory, 'node_modules'));
  symlinkSync(checkout, join(directory, 'node_modules/momus'));
  async function run(args: readonly string[], codes: readonly number[] = [0]): Promise<TreeCpu> {
    const used = await measureTree(args, directory);
    if (codes.includes(used.code!)) return used;
    throw new Error(`node ${args.join(' ')} exited with ${used.code}:\n${used.output}`);
  }
  try {
    return await act({
      directory,
      momus: (line, codes) => run([join(checkout, 'bin/momus.mjs'), ...line.split(' ')], codes),
      node: (...args) => run(args),
    });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function positiveInteger(flag: 'passes' | 'seeds'): number | undefined {
  const text = values[flag];
  if (text === undefined) return undefined;
  return /^[1-9]\d*$/.test(text) ? Number(text) : fail(`--${flag}: expected a positive integer, got ${text}`);
}

function fail(message: string): never {
  console.error(message);
  process.exit(64);
}
