import type { Weakness } from '../../toolkit.ts';
import { FAILOVER_CAUSES } from '../failover-causes.ts';

export const ASYNCHRONOUS_REPLICATION: Weakness = {
  about:
    'replication is asynchronous, so a failover or a restart can lose acknowledged writes, even with WAIT',
  source: 'https://redis.io/docs/latest/operate/oss_and_stack/management/replication/',
  anomalies: ['lost data', 'stale data'],
  after: FAILOVER_CAUSES,
};

/** A failover can break the order of an upgrade. Without an append-only file, the old replica then starts from the primary's snapshot. */
export const NEWER_SNAPSHOT: Weakness = {
  about: 'a replica cannot load the RDB file of a newer primary, so replicas must be upgraded first',
  source: 'https://redis.io/docs/latest/operate/oss_and_stack/management/scaling/',
  anomalies: ['crashed'],
  after: ['upgrade'],
  message: /Can't handle RDB format version \d+\n.*Fatal error loading the DB/,
};

const PERSISTENCE = 'https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/';

/** The failures to read an append-only file that the documentation allows. Any other unreadable file is a finding. */
export const DAMAGED_LOGS: readonly Weakness[] = [
  {
    about:
      'without aof-load-truncated, Redis does not start if the last command of its append-only file is half written',
    source: PERSISTENCE,
    anomalies: ['crashed'],
    after: ['power loss', 'disk error', 'full disk'],
    message: /Unexpected end of file reading the append only file(?! \S*\.base\.)/,
  },
  {
    about: 'Redis does not start with a corrupted append-only file until redis-check-aof has repaired it',
    source: PERSISTENCE,
    anomalies: ['crashed'],
    after: ['corruption'],
    message: /(redis|valkey)-check-aof/,
  },
  {
    about:
      'Redis does not start with a torn write in its append-only file until redis-check-aof has repaired it',
    source: PERSISTENCE,
    anomalies: ['crashed'],
    // After a failed sync, the pages that were not written can read as zeros.
    after: ['power loss', 'disk error'],
    // A base file is synced before it is used, so it cannot be torn.
    message: /Bad file format reading the append only file(?! \S*\.base\.)/,
  },
];
