// The second evaluation set; second-evaluation-set.json has the sources and symptoms. A number refers to a pull request of the
// server's repository, and a hash to the commit that fixes the bug.
import { DAMAGE, ETCD_OLD, RESTART } from './evaluation.ts';
import {
  conda,
  type Data,
  ETCD_3_4,
  numbered,
  POWER_LOSS,
  postgres,
  type Row,
  redis,
  type Signature,
  type Subject,
  sqlite,
} from './rows.ts';

/** A newer Python would bring its own SQLite library. */
const SQLITE_OLD: Subject = { version: conda('sqlite', '3.35.4', ['sqlite=3.35.4', 'python=3.9.2']) };

/** A power loss, without any damage, after which the server logs this error. */
const afterPowerLoss = (log: RegExp): Signature => ({
  anomaly: /^/,
  faults: [POWER_LOSS],
  without: DAMAGE,
  log,
});

/** A difference that the workload `compare` reports, and whose description matches `field`. */
const difference = (field: RegExp): RegExp =>
  new RegExp(
    `^(wrong-response|wrong-contents|unequal-replicas|changed-by-restart): .*(${field.source})`,
    'is',
  );

const DATA: readonly Data[] = [
  [
    "redis#12898: a consumer group's read counter is not replicated",
    'redis-sentinel',
    redis('7.0.0'),
    redis('7.4.7'),
    { anomaly: difference(/entriesRead is \d+ instead of \d/) },
  ],
  [
    'redis#11032: a script returns a table whose metatable raises an error',
    'redis-sentinel',
    redis('7.0.0'),
    redis('7.4.7'),
    { anomaly: /^crashed/, log: /unprotected error in call to Lua API/ },
  ],
  [
    'redis#11854: use after free when a database with watched keys is flushed',
    'redis-sentinel',
    redis('7.0.0'),
    redis('7.4.7'),
    { anomaly: /^crashed/, log: /touchAllWatchedKeysInDb/ },
  ],
  [
    'PostgreSQL 7d9a75713: MERGE mishandles a concurrently changed row',
    'postgres',
    postgres('15.1'),
    postgres('15.18'),
    { anomaly: /^crashed/, log: /signal 11[^\n]*\n[^\n]*was running: MERGE/i },
  ],
  [
    'PostgreSQL e24c02e4d: a checkpoint does not sync a new empty table',
    'postgres',
    postgres('15.1'),
    postgres('15.18'),
    afterPowerLoss(/could not open file "base\/\d+\/\d+": No such file/),
  ],
  [
    'PostgreSQL d493bed28: CREATE DATABASE is not durable',
    'postgres',
    postgres('15.1'),
    postgres('15.18'),
    afterPowerLoss(/"base\/\d+" is not a valid data directory|base\/\d+\/(PG_VERSION|pg_filenode\.map)/),
  ],
  [
    'SQLite, fixed in 3.35.5: DROP COLUMN corrupts rows',
    'sqlite',
    SQLITE_OLD,
    sqlite('3.53.4'),
    { anomaly: /DROP COLUMN/i, without: DAMAGE },
  ],
  [
    'SQLite 73c2b50211: ROLLBACK TO damages an in-memory statement journal',
    'sqlite',
    SQLITE_OLD,
    sqlite('3.53.4'),
    { anomaly: /^(corrupt-state|crashed)|malformed/, workload: 'compare', without: /disk\/(?!slow|heal)/ },
  ],
  [
    'etcd#11652: a restart applies authentication requests twice',
    'etcd',
    ETCD_OLD,
    ETCD_3_4,
    { anomaly: difference(/./), faults: [RESTART], without: DAMAGE, log: /revision in header is old/ },
  ],
  [
    'etcd#14239: a lease with a negative ID is not loaded at startup',
    'etcd',
    ETCD_OLD,
    ETCD_3_4,
    { anomaly: difference(/lease\W+-\d/) },
  ],
];

/** The second evaluation set: ten published bugs. */
export const SECOND_EVALUATION_ROWS: readonly Row[] = numbered(DATA);
