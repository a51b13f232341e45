import { type RandomStream, randomOf } from '../../../../src/core/world/random.ts';
import { FIRST_FILES } from './steps.ts';

/** Commits the journal of ext4 and XFS, and the log of Btrfs. */
const COMMIT = 'append z 1; fsync z';

/** Common idioms, and sequences for single rules of the model. */
const IDIOMS = [
  'append a 4; sleep 7',
  'append a 5000; sleep 7',
  'put n 100; rename n a; sleep 7',
  'put a 5000; sleep 12',
  'put a 5000; sleep 66',
  'truncate a 0; append a 3; sleep 7',
  'remove a; mkdir e; sleep 7',
  'remove a; mkdir e; sleep 36',
  `append a 4; ${COMMIT}`,
  `append a 9000; ${COMMIT}`,
  `append a 9000; writeback a 8192; ${COMMIT}`,
  `append n 9000; writeback n 4096; ${COMMIT}`,
  `append n 9000; start-writeback n 0; fsync .`,
  `truncate a 0; append a 3; ${COMMIT}`,
  `put a 3; ${COMMIT}`,
  'put a 9000; fsync .',
  'put a 9000; remove b; fsync .',
  'put n 100; rename n a; fsync .',
  'put n 9000; rename n a; fsync .',
  `put n 9000; rename n a; ${COMMIT}`,
  'put n 100; fsync n; rename n a; fsync .',
  'put n 100; fsync n; rename n a; fsync b',
  'put n 100; fsync n; rename n a; fsync d',
  'put n 100; fsync n; rename n a; fsync a',
  'put n 100; fsync n; rename n a; fdatasync a',
  'mkdir e; put e/n 100; fsync e/n',
  'mkdir e; put e/n 100; fdatasync e/n',
  'write b 0 1; fsync b; remove a; write b 0 1; fsync b',
  'remove a; write b 0 1; fdatasync b',
  'remove a; append b 1; fdatasync b',
  'rename a d/n; fsync d',
  'append a 100; remove b; fsync a',
  'remove a; remove b',
  'rename a d/n',
  'write b 0 2000',
  'write b 0 8000; writeback b 4096',
  `write b 0 8000; writeback b 4096; ${COMMIT}`,
  'truncate b 50; writeback b 0',
  'append n 100; writeback n 0; sleep 7',
  'rename a d/n; fsync .',
  'allocate n 9000; fsync n; write n 0 9000; writeback n 4096; fsync .',
  `write b 0 100; truncate b 5000; ${COMMIT}`,
];

const FULL_IDIOMS = [
  ...['write b 0 4096', 'append a 100', 'append a 9000', 'append n 1', 'put a 100', 'put b 5000', 'mkdir e']
    .concat(
      'create n',
      'rename a n',
      'rename a b',
      'link a n',
      'remove a',
      'truncate a 9000',
      'allocate a 9000',
    )
    .map((step) => `fill blocks; ${step}`),
  'allocate n 9000; sync; fill blocks; write n 0 4096; fsync n; write n 0 4096; write n 4096 4096',
  'truncate a 20000; sync; fill blocks; write a 8192 100; write a 200 100',
  'fill blocks; truncate b 0; fill blocks; append b 5000',
  'fill blocks; remove b; sync; append a 5000',
  'fill names; create n; mkdir e; link a m; rename a o; rename b d/c; write d/c 0 100; remove d/c',
];

const NAMES = ['a', 'b', 'n', 'd/c', 'd/m'];
const LENGTHS = [100, 100, 5000];

/** Generates a sequence in which every step is valid if the earlier ones succeed. */
function generate(random: RandomStream, kinds: readonly string[], length: number): string[] {
  const files = new Set(Object.keys(FIRST_FILES));
  const touched: string[] = [];
  const steps: string[] = [];
  // Steps that share a file interact most.
  const existing = () =>
    random.pick([
      ...files,
      ...touched.filter((path) => files.has(path)),
      ...touched.filter((path) => files.has(path)),
    ]);
  const created = (path: string) => {
    files.add(path);
    touched.push(path);
    return path;
  };
  const any = () => created(random.chance(0.6) ? existing() : random.pick(NAMES));
  while (steps.length < length) {
    const kind = random.pick(kinds);
    const path = existing();
    const other = random.pick(NAMES.filter((name) => name !== path && (kind !== 'link' || !files.has(name))));
    if (kind === 'append' || kind === 'put') steps.push(`${kind} ${any()} ${random.pick(LENGTHS)}`);
    else if (kind === 'write')
      steps.push(`write ${any()} ${random.pick([0, 50, 4000, 9000])} ${random.pick([100, 200])}`);
    else if (kind === 'truncate') steps.push(`truncate ${any()} ${random.pick([0, 0, 50, 4096, 6000])}`);
    else if (kind === 'allocate') steps.push(`allocate ${any()} ${random.pick([4096, 10000])}`);
    else if (kind.endsWith('writeback')) steps.push(`${kind} ${path} ${random.pick([0, 0, 4096])}`);
    else if (kind.endsWith('sync'))
      steps.push(`${kind} ${random.chance(0.3) ? random.pick(['.', 'd']) : path}`);
    else if (kind === 'mkdir' && !steps.includes('mkdir e')) steps.push('mkdir e');
    else if (kind === 'remove' && files.size > 1) steps.push(`remove ${path}`) && files.delete(path);
    else if (kind === 'link' && files.size < NAMES.length - 1) steps.push(`link ${path} ${created(other)}`);
    else if (kind === 'rename' && !steps.some((step) => step.startsWith('link')))
      steps.push(`rename ${path} ${created(other)}`) && files.delete(path);
  }
  const last = random.pick([`fsync ${existing()}`, `fdatasync ${existing()}`, 'fsync .', 'fsync d', COMMIT]);
  return kinds.includes('fsync') ? [...steps, last] : steps;
}

const CHANGES = 'append append put write truncate allocate rename rename link remove mkdir'.split(' ');
const SYNCS = 'fsync fdatasync writeback start-writeback'.split(' ');

function generated(count: number, name: string, make: (random: RandomStream) => string[]): string[] {
  return Array.from({ length: count }, (_, i) => make(randomOf(i).fork(name)).join('; '));
}

/** The sequences that end with a power loss. */
export function crashSequences(count: number): string[] {
  const make = (random: RandomStream) => generate(random, [...CHANGES, ...SYNCS], 2 + random.int(4));
  return [...new Set([...IDIOMS, ...generated(count, 'crash', make)])];
}

/** The sequences that fill the disk, and whose results are compared. */
export function fullSequences(count: number): string[] {
  const make = (random: RandomStream) => {
    const steps = generate(random, CHANGES, 3 + random.int(3));
    return steps.toSpliced(random.int(3), 0, 'sync', 'fill blocks');
  };
  return [...new Set([...FULL_IDIOMS, ...generated(count, 'full', make)])];
}
