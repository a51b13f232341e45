// The third evaluation set; third-evaluation-set.json has the sources and symptoms. A number refers to a pull request of the
// server's repository, and a hash to the commit that fixes the bug or to a post in SQLite's forum.
import { DAMAGE } from './evaluation.ts';
import {
  conda,
  type Data,
  LOSS,
  numbered,
  postgres,
  type Row,
  redis,
  type Signature,
  type Subject,
  sqlite,
} from './rows.ts';

const etcdFromConda = (number: string): Subject => ({ version: conda('etcd', number) });

const DIFFERENCE = /^(wrong-response|wrong-contents|unequal-replicas|changed-by-restart)/;
const ANY_DISK_FAULT = /disk\/(?!slow|heal)/;

/** A difference that the workload `compare` reports, and whose description matches `field`. */
const difference = (field: RegExp): RegExp => new RegExp(`${DIFFERENCE.source}: .*(${field.source})`, 'is');

/** A segmentation fault of a PostgreSQL backend in a statement that matches `statement`. */
const crashIn = (statement: RegExp): Signature => ({
  anomaly: /^crashed/,
  without: DAMAGE,
  log: new RegExp(`signal 11[^\\n]*\\n[^\\n]*was running: (?:[^\\n]|\\n\\t)*(${statement.source})`, 'i'),
});

const DATA: readonly Data[] = [
  [
    'redis#11149: a rejected HINCRBYFLOAT leaves an empty hash',
    'redis-sentinel',
    redis('7.0.0'),
    redis('7.4.7'),
    { anomaly: difference(/HINCRBYFLOAT[^\n]*\binf|\bhash\b[^\n]{0,60}(\{\}|\[\])/), without: DAMAGE },
  ],
  [
    'redis#10767: ZRANGESTORE fails an assertion when it converts an empty destination',
    'redis-sentinel',
    redis('7.0.0'),
    redis('7.4.7'),
    { anomaly: /^crashed/, log: /t_zset\.c:1189 'eptr != NULL' is not true/ },
  ],
  [
    'redis#13539: field expiration uses a stale key name after a hash is renamed or copied',
    'redis-sentinel',
    redis('7.4.0'),
    redis('7.4.7'),
    // A difference in a hash does not distinguish this bug from the known one in AOF replay, so only the crash matches.
    {
      anomaly: /^crashed/,
      without: DAMAGE,
      log: /listpackExExpire|propagateHashFieldDeletion|hashTypeExpire\b|hashType(Db)?ActiveExpire/,
    },
  ],
  [
    'PostgreSQL 0350b876b: a failed truncation revives deleted rows',
    'postgres',
    postgres('17.0'),
    postgres('17.10'),
    {
      anomaly: new RegExp(`${LOSS.source}|${DIFFERENCE.source}|^crashed: .*invalid pages`),
      faults: [/disk\/e/],
      without: /disk\/(bit-flip|corrupt)/,
      // Fixed versions log this message as a PANIC.
      log: /ERROR: +could not truncate file "[^"]+" to \d+ blocks/,
    },
  ],
  [
    'PostgreSQL 9d5ce4f1a: a window query reads a freed result of the previous partition',
    'postgres',
    postgres('17.0'),
    postgres('17.10'),
    crashIn(/\b(OVER|AS)\s*\(\s*PARTITION BY/),
  ],
  [
    'PostgreSQL 5db9367e5: UNION sorts a branch with the operator of another type',
    'postgres',
    postgres('17.0'),
    postgres('17.10'),
    crashIn(/\bUNION\b(?!\s+ALL)/),
  ],
  [
    'SQLite 919c6579c8: a redundant ON CONFLICT clause corrupts an index',
    'sqlite',
    sqlite('3.45.1'),
    sqlite('3.53.4'),
    {
      anomaly: /missing from index|wrong # of entries in index|REPLACE[^;]*ON CONFLICT[^;]*ON CONFLICT/i,
      without: ANY_DISK_FAULT,
    },
  ],
  [
    'SQLite 440f2a2f17: IS NULL is wrong for a NOT NULL column in an aggregate query without rows',
    'sqlite',
    sqlite('3.45.1'),
    sqlite('3.53.4'),
    {
      // The test for NULL is in the select list or in HAVING, and the statement has an aggregate function.
      anomaly:
        /^(?=.*\b(count|sum|total|avg|min|max|group_concat)\().*\b(SELECT|HAVING)\b((?!\bFROM\b).)*\b(IS (NOT )?NULL|ISNULL|NOTNULL)\b/is,
      without: ANY_DISK_FAULT,
    },
  ],
  [
    'etcd#11817: a deadlock when a snapshot arrives during a compaction',
    'etcd',
    etcdFromConda('3.4.7'),
    etcdFromConda('3.4.16'),
    {
      anomaly: /^(deadlock|unresponsive|never-recovered)/,
      without: DAMAGE,
      // A goroutine dump, or a restore that has not finished within the next lines of the log.
      log: /compactBarrier|(?<!finished )restoring mvcc store(?![\s\S]{0,4000}(finished restoring|restored) mvcc store)/,
    },
  ],
  [
    'etcd#12288: recovery with --force-new-cluster panics after a learner was added',
    'etcd',
    etcdFromConda('3.4.7'),
    etcdFromConda('3.4.16'),
    {
      anomaly: /^(crashed|never-recovered)/,
      log: /unknown ConfChange Type[^\n]*AddLearnerNode|ConfChange Type should be either ConfChangeAddNode or ConfChangeRemoveNode!/,
    },
  ],
];

/** The third evaluation set: ten published bugs that were not used for tuning. */
export const THIRD_EVALUATION_ROWS: readonly Row[] = numbered(DATA);
