// Records the observations again; see README.md. It touches only its own image files.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync } from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { removeTree } from '../../../../src/core/runtime/remove.ts';
import {
  addObservations,
  type Observation,
  REAL_FILE_SYSTEMS,
  type RealFileSystem,
  type Table,
} from './observations.ts';
import { realCalls } from './real-calls.ts';
import { crashSequences, fullSequences } from './sequences.ts';
import { describeTree, perform, prepare, treeIn } from './steps.ts';

const MKFS: Readonly<Record<RealFileSystem, readonly string[]>> = {
  ext4: ['-q', '-b', '4096', '-N', '256', '-E', 'lazy_itable_init=0'],
  xfs: ['-q'],
  btrfs: ['-q'],
};

const run = (program: string, ...args: string[]) => execFileSync(program, args, { stdio: 'pipe' });
const copy = (from: string, to: string) => run('cp', '--sparse=always', from, to);

/** Mounts an image with default options while `use` runs. */
async function mounted<T>(
  kind: RealFileSystem,
  image: string,
  use: (root: string) => Promise<T>,
): Promise<T> {
  const root = `${image}.mount`;
  mkdirSync(root);
  // XFS otherwise rejects a copy of a mounted image.
  run('mount', '-t', kind, '-o', kind === 'xfs' ? 'loop,nouuid' : 'loop', image, root);
  try {
    return await use(root);
  } finally {
    run('umount', root);
  }
}

/** Copies a mounted image at a moment without I/O. The copy is the disk after a power loss. */
async function crashImage(image: string, root: string): Promise<string> {
  const device = run('findmnt', '-no', 'SOURCE', root).toString().trim().replace('/dev/', '');
  const counters = () => readFileSync(`/sys/block/${device}/stat`, 'utf8').trim().split(/\s+/);
  const [WRITES, IN_FLIGHT] = [4, 8];
  for (; ; await setTimeout(5)) {
    const before = counters();
    copy(image, `${image}.crash`);
    const after = counters();
    if (before[WRITES] === after[WRITES] && after[IN_FLIGHT] === '0') return `${image}.crash`;
  }
}

async function observe(
  scratch: string,
  table: Table,
  kind: RealFileSystem,
  sequence: string,
): Promise<string> {
  const directory = mkdtempSync(join(scratch, 'run-'));
  const image = join(directory, 'image');
  copy(join(scratch, kind), image);
  const outcome = await mounted(kind, image, async (root) => {
    mkdirSync(join(root, 'files'));
    const calls = realCalls(join(root, 'files'));
    try {
      prepare(calls);
      const results = await perform(calls, sequence);
      if (table === 'full') return results;
      if (/[^ok ]/.test(results)) throw new Error(`${sequence} failed on ${kind}: ${results}`);
      return await crashImage(image, root);
    } finally {
      calls.end();
    }
  });
  const read = async (root: string) => describeTree(treeIn(join(root, 'files')));
  const observed = table === 'full' ? outcome : await mounted(kind, outcome, read);
  removeTree(directory);
  return observed;
}

async function record(scratch: string, table: Table, sequences: readonly string[]): Promise<void> {
  const observeAll = async (sequence: string) => {
    const on = (kind: RealFileSystem) => observe(scratch, table, kind, sequence);
    return { sequence, ext4: await on('ext4'), xfs: await on('xfs'), btrfs: await on('btrfs') };
  };
  // Sequences that sleep run beside the others.
  const observations: Promise<Observation>[] = [];
  for (const sequence of sequences) {
    observations.push(observeAll(sequence));
    await (sequence.includes('sleep') ? setTimeout(1) : observations.at(-1)!.then(() => setTimeout(1)));
  }
  addObservations(
    table,
    `Recorded by record.ts on Linux ${/^\d+\.\d+/.exec(release())}.`,
    await Promise.all(observations),
  );
}

const [table, count] = process.argv.slice(2);
if ((table !== 'crashes' && table !== 'full') || !/^\d+$/.test(count ?? ''))
  throw new Error('usage: record.ts crashes|full NUMBER_OF_GENERATED_SEQUENCES');
const scratch = mkdtempSync('/dev/shm/momus-disks-');
try {
  for (const kind of REAL_FILE_SYSTEMS) {
    const image = join(scratch, `${kind}.new`);
    run('truncate', '-s', '320M', image);
    run(`mkfs.${kind}`, ...MKFS[kind], image);
    copy(image, join(scratch, kind));
  }
  await record(scratch, table, (table === 'full' ? fullSequences : crashSequences)(Number(count)));
} finally {
  removeTree(scratch);
}
