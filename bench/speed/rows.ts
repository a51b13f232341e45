import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { HARD, type RegisterRun, registerHistory } from '../histories/register-histories.ts';
import type { Project, Row } from './row.ts';
import type { TreeCpu } from './tree-cpu.ts';

const SERVER = '--world virtual --seed 1 --threads 1 --no-report';

/** Valid or unknown: under faults, a short run may complete too few operations. */
const NO_VIOLATION = [0, 2];

/** The first partition causes a stale read in every checkout, at about the same time. */
const STALE_READS =
  'etcd --nodes 3 --param reads=serializable --workload register:keys=1,reads=10 --nemesis partition:kinds=one --time-limit 10s --fail-fast';

export const ROWS: readonly Row[] = [
  {
    name: 'raft',
    about: '`test raft --runs 20`',
    measure: ({ momus }) => momus('test raft --runs 20 --seed 1'),
  },
  {
    name: 'etcd',
    about: 'etcd, 3 nodes, 10 s, per run of 6',
    isTraced: true,
    withoutMomus: serversAlone,
    measure: (project) => perRun(project, 'etcd --nodes 3 --time-limit 10s', 6),
  },
  {
    name: 'postgres',
    about: 'PostgreSQL, list-append at 500 transactions/s, 10 s, per run of 4',
    isTraced: true,
    withoutMomus: serversAlone,
    async measure(project) {
      // The first run on a machine fills the cache with the files of `initdb`.
      await perRun(project, 'postgres --nemesis none --rate 1 --time-limit 1s', 1);
      return perRun(project, 'postgres --workload append --rate 500 --time-limit 10s', 4);
    },
  },
  {
    name: 'zookeeper',
    about: 'ZooKeeper, 3 JVMs, 2 s, each further seed',
    isTraced: true,
    withoutMomus: serversAlone,
    async measure({ momus }) {
      const test = `test zookeeper --nodes 3 --time-limit 2s --rate 20 --settle 1s --nemesis none ${SERVER}`;
      const [two, five] = [await momus(`${test} --runs 2`), await momus(`${test} --runs 5`)];
      return { ...five, total: (five.total - two.total) / 3, momus: (five.momus - two.momus) / 3 };
    },
  },
  {
    name: 'why',
    about: '`why` on a stale read of etcd',
    isTraced: true,
    withoutMomus: serversAlone,
    measure: (project) => afterFailure(project, 'why etcd-1 --no-report'),
  },
  {
    name: 'shrink',
    about: '`shrink` on the same run',
    isTraced: true,
    withoutMomus: serversAlone,
    measure: (project) => afterFailure(project, 'shrink etcd-1 --threads 1'),
  },
  {
    name: 'check',
    about: '`check` of 2,000 events',
    async measure(project) {
      await writeHistory(project, HARD);
      // The first command fills the code cache.
      const runs: TreeCpu[] = [];
      for (let i = 0; i < 6; i++) runs.push(await project.momus('check history.jsonl'));
      return median(runs.slice(1));
    },
    withoutMomus: parseHistory,
  },
  {
    name: 'register',
    about: '`check` of 1,000,000 register operations with unanswered cas',
    async measure(project) {
      const shape = { operations: 1_000_000, keys: 10, clients: 20, pending: 1_000, reads: 50, writes: 25 };
      await writeHistory(project, { ...shape, seed: 1 });
      return project.momus('check history.jsonl');
    },
    withoutMomus: parseHistory,
  },
];

export function median(runs: readonly TreeCpu[]): TreeCpu {
  return runs.toSorted((a, b) => a.total - b.total)[runs.length >> 1]!;
}

/** The CPU time of the traced servers within the measured command. It excludes their clients. */
async function serversAlone(_: Project, { total, momus }: TreeCpu): Promise<number> {
  return total - momus;
}

/** The CPU time that plain Node.js needs to parse the history, without checking it. */
async function parseHistory({ node }: Project): Promise<number> {
  const program =
    "for (const line of fs.readFileSync('history.jsonl', 'utf8').split('\\n')) line && JSON.parse(line);";
  return (await node('-e', program)).total;
}

async function perRun({ momus }: Project, test: string, runs: number): Promise<TreeCpu> {
  const used = await momus(`test ${test} ${SERVER} --runs ${runs}`, NO_VIOLATION);
  return { ...used, total: used.total / runs, momus: used.momus / runs };
}

async function afterFailure({ momus }: Project, command: string): Promise<TreeCpu> {
  await momus(`test ${STALE_READS} ${SERVER}`, [1]);
  return momus(command, [0, 1]);
}

function writeHistory({ directory }: Project, shape: RegisterRun): Promise<void> {
  const history = registerHistory(shape);
  function* lines(): Generator<string> {
    for (let i = 0; i < history.length; i++) yield `${JSON.stringify(history.op(i))}\n`;
  }
  return pipeline(lines, createWriteStream(join(directory, 'history.jsonl')));
}
