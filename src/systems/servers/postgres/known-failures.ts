import { FAILOVER_CAUSES } from '../shared/failover-causes.ts';
import type { UpstreamBug, Weakness } from '../toolkit.ts';

const EMPTY_LOCK_FILE = {
  about:
    'a crash during startup can leave an empty lock file, which an operator must remove before the server starts again',
  // `CreateLockFile` rejects the file on purpose, and its hint names this cause.
  source: 'https://github.com/postgres/postgres/blob/master/src/backend/utils/init/miscinit.c',
  after: ['kill', 'power loss'],
};

export const WEAKNESSES: readonly Weakness[] = [
  { ...EMPTY_LOCK_FILE, anomalies: ['crashed'], message: /lock file \S+ is empty/ },
  // Patroni keeps running and retries, so the error is only in the log of a node that did not become ready.
  {
    ...EMPTY_LOCK_FILE,
    anomalies: ['unresponsive'],
    operation: /process\/not-ready.*lock file \S+ is empty/,
  },
];

export const ASYNCHRONOUS_FAILOVER: Weakness = {
  about:
    'with asynchronous replication, a failover loses the commits that the promoted standby has not received',
  source: 'https://patroni.readthedocs.io/en/latest/replication_modes.html',
  anomalies: ['lost data'],
  after: FAILOVER_CAUSES,
};

export const HUNG_RECOVERY: UpstreamBug = {
  about: 'the postmaster neither exits nor serves clients if crash recovery fails',
  link: 'found/servers/postgresql',
  anomalies: ['never-recovered', 'unresponsive'],
  message: /the database system is in recovery mode/,
  after: ['disk error', 'full disk'],
  versions: [{ since: '18.4', fixedIn: '18.7' }],
};
