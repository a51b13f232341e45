import type { System } from '../toolkit.ts';
import { antietcdDeployment, PARAMETERS } from './deployment.ts';

export const antietcd: System = {
  name: 'antietcd',
  about: 'a small etcd replacement in JavaScript, with Raft leader election and the whole state in one file',
  lecture: 'real servers',
  how: [
    'The nodes elect a leader as Raft does, but there is no log: the leader sends each change to its followers, and a node that joins gets the whole state.',
    'Each node writes its state to one file, by default before a change is acknowledged. With --param persist-interval=500ms it writes at most every half second. Writes then survive as long as some node stays up, but the latest acknowledged writes are lost when all nodes are killed at once. The test still checks for durability.',
    'A read first confirms that the leader is still the leader. With --param stale-reads=true it skips this step, and may return stale data. A compare-and-set always goes through the leader.',
  ],
  sources: [
    'Filippov, AntiEtcd, git.yourcmc.ru/vitalif/antietcd',
    'Filippov, TinyRaft, git.yourcmc.ru/vitalif/tinyraft',
  ],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: {
    safety: ['linearizable'],
    liveness: [
      'progress',
      'majority-progress',
      'operations complete while a majority can communicate, about ten seconds after a leader is lost',
    ],
  },
  bugs: {},
  serves: { register: ['read', 'write', 'cas'], set: ['add', 'read'] },
  parameters: PARAMETERS,
  upstreamBugs: () => [
    {
      about: 'a follower crashes if the leader releases a lock that the follower dropped for a snapshot',
      link: 'found/SERVERS.md#antietcd',
      anomalies: ['crashed'],
      message: /BUG: revision \d+ not locked/,
    },
  ],
  worlds: ['virtual', 'sim', 'linux'],
  module: import.meta.url,
  tries: [
    [
      '--world sim --nodes 3 --nemesis disk:kinds=lose-unsynced,targets=all --time-limit 10s --runs 5',
      'the same server in the simulator: a power loss discards acknowledged writes',
    ],
  ],
  deploy: antietcdDeployment,
};
