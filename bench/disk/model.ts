// `npm run bench -- disk [--seeds N] [ROW ...]`: correct programs must survive the disk model, and programs with known bugs must not.
// Needs python3, gcc, libsqlite3-dev, liblmdb-dev, PostgreSQL and etcd. MOMUS_ETCD_14370 names the directory of an etcd that has that bug, such as 3.4.3.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { newProject, ROOT } from '../as-user.ts';

interface Row {
  readonly args: readonly string[];
  readonly hasBug?: true;
  /** The variable that names a directory to put first on PATH. */
  readonly needs?: string;
}

const embedded = (backend: string): string[] => ['embedded.test.mjs', '--test', `${backend} recovers`];
const postgres = (retry: string): string[] => ['postgres.test.mjs', '--test', `data_sync_retry=${retry}`];
const ETCD = ['etcd', '--world', 'virtual', '--nodes', '1'];
const FREQUENT = 'disk:interval=300ms,duration=300ms';

const ROWS: Readonly<Record<string, Row>> = {
  'sqlite-delete': { args: embedded('sqlite-delete') },
  'sqlite-extra': { args: embedded('sqlite-extra') },
  'sqlite-wal': { args: embedded('sqlite-wal') },
  'sqlite-off': { args: embedded('sqlite-off'), hasBug: true },
  lmdb: { args: embedded('lmdb') },
  'lmdb-writemap': { args: embedded('lmdb-writemap') },
  'lmdb-nosync': { args: embedded('lmdb-nosync'), hasBug: true },
  mmap: { args: ['wrong.test.mjs', '--test', 'mmap'], hasBug: true },
  'retried-fsync': { args: ['wrong.test.mjs', '--test', 'retried'], hasBug: true },
  'write-order': { args: ['wrong.test.mjs', '--test', 'order'], hasBug: true },
  postgres: { args: postgres('off') },
  fsyncgate: { args: postgres('on'), hasBug: true },
  etcd: { args: [...ETCD, '--nemesis', FREQUENT, '--time-limit', '2s', '--rate', '50', '--few-successes'] },
  'etcd-14370': { args: [...ETCD, '--nemesis', 'disk'], hasBug: true, needs: 'MOMUS_ETCD_14370' },
  ...Object.fromEntries(
    ['raft', 'multi-paxos', 'paxos', 'abd', 'two-phase-commit'].map((system) => [
      system,
      {
        args: [system, '--nemesis', FREQUENT, '--time-limit', '3s', '--few-successes'],
      },
    ]),
  ),
};

const { values, positionals } = parseArgs({
  options: { seeds: { type: 'string', default: '500' } },
  allowPositionals: true,
});
const project = newProject('disk', ['pg']);
cpSync(join(ROOT, 'bench/disk/cases'), project, { recursive: true });
execFileSync('gcc', ['-O1', '-o', 'store', 'store.c', '-lsqlite3', '-llmdb'], { cwd: project });
console.log('| program | expected | runs | invalid | unknown | failing seed |\n|---|---|---|---|---|---|');
for (const name of positionals.length > 0 ? positionals : Object.keys(ROWS))
  console.log(`| ${name} | ${measure(name).join(' | ')} |`);
rmSync(dirname(project), { recursive: true });

function measure(name: string): unknown[] {
  const row = ROWS[name];
  if (row === undefined) throw new Error(`unknown row ${name}; the rows are ${Object.keys(ROWS).join(', ')}`);
  const { args, hasBug, needs } = row;
  const first = needs === undefined ? [] : [process.env[needs]];
  if (first.includes(undefined)) return [`not run: set ${needs}`];
  const flags = [
    '--seed',
    '1',
    '--runs',
    values.seeds,
    '--json',
    '--no-report',
    ...(hasBug ? ['--bail'] : []),
  ];
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [join(ROOT, 'bin/momus.mjs'), 'test', ...args, ...flags],
    {
      cwd: project,
      env: { ...process.env, PATH: [...first, process.env.PATH].join(':') },
      encoding: 'utf8',
      maxBuffer: 2 ** 30,
    },
  );
  const runs = stdout
    .split('\n')
    .flatMap((line) => (line === '' ? [] : [JSON.parse(line) as { valid: unknown; seed: unknown }]));
  if (runs.length === 0) throw new Error(`${name} made no run: ${stderr}`);
  const invalid = runs.filter(({ valid }) => valid === false);
  if (invalid.length > 0 !== (hasBug ?? false)) process.exitCode = 1;
  const unknown = runs.filter(({ valid }) => valid === 'unknown').length;
  return [hasBug ? 'fails' : 'passes', runs.length, invalid.length, unknown, invalid[0]?.seed ?? ''];
}
