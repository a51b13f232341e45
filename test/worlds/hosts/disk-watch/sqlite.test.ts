// @module-tag slow
// @module-tag traced
import { describe, expect, test } from 'vitest';
import { MILLISECOND } from '../../../../src/core/world/nanos.ts';
import type { VirtualKernel } from '../../../../src/worlds/traced/kernel/machine.ts';
import { PYTHON, SQLITE, TRACING } from '../../../suite/requirements.ts';
import { withMachine } from '../../traced/run-program.ts';
import { type Watched, watch } from './watch.ts';

const PRELUDE = `
import os, sqlite3, threading, time
connect = lambda: sqlite3.connect('site.db', isolation_level=None)
def attempt(db, sql):
    try: db.execute(sql).fetchall(); print('ok')
    except sqlite3.Error as error: print(error)
def twice(kind, work):
    if kind == 'threads':
        threads = [threading.Timer(0.05 * i, work) for i in (0, 1)]
        for thread in threads: thread.start()
        for thread in threads: thread.join()
    elif os.fork() == 0: time.sleep(0.05); work(); os._exit(0)
    else: work(); os.wait()
`;

const SCHEMA = `
CREATE TABLE users (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT);
CREATE TABLE visits (user REFERENCES users, page)`;

/** Runs a Python program on a database with `SCHEMA`. */
async function ran(mode: string, script: string, disturb?: (machine: VirtualKernel) => Watched['disturb']) {
  const { output, lines, changes } = withMachine(1, (machine, run) => {
    expect(run('/usr/bin/sqlite3', 'site.db', `PRAGMA journal_mode = ${mode}; ${SCHEMA}`).code).toBe(0);
    const watched = watch(machine, '/node');
    void watched.contents.begin();
    const onCall = disturb?.(machine);
    if (onCall !== undefined) watched.disturb = onCall;
    const { output } = run('/usr/bin/python3', '-ISu', '-c', PRELUDE + script);
    return { output, changes: watched.contents.changes(), lines: watched.lines() };
  });
  return { output: output.trim().split('\n'), lines, changes: await changes };
}

const holding =
  (held: number) =>
  (machine: VirtualKernel): Watched['disturb'] =>
  (call, number) => {
    const release = number === held ? call.hold()! : undefined;
    if (release !== undefined) machine.at(machine.now + 500 * MILLISECOND, () => release(true));
  };

const canRun = [TRACING, PYTHON, SQLITE].every((requirement) => requirement.isMet());

describe.runIf(canRun).each(['delete', 'wal'])('in journal mode %s', (mode) => {
  test('each transaction is one call, and opening, checkpoints and closing are none', async () => {
    const { lines, changes } = await ran(
      mode,
      `
db = connect()
db.execute('SELECT * FROM users').fetchall()
db.execute("INSERT INTO users (name) VALUES ('ann')")
db.executescript("BEGIN; SELECT * FROM users; UPDATE users SET name = 'bob'; INSERT INTO visits VALUES (1, '/'); COMMIT")
db.executescript("BEGIN; DELETE FROM users; ROLLBACK")
db.execute('PRAGMA wal_checkpoint(TRUNCATE)').fetchall()
db.close()
connect().executescript("BEGIN IMMEDIATE; INSERT INTO visits VALUES (1, '/b'); COMMIT")`,
    );
    expect(lines).toEqual(['read', 'write users', 'write users, visits', 'write nothing', 'write visits']);
    expect(changes).toEqual({
      'site.db/users': { added: [{ id: 1, name: 'bob' }], removed: [], idColumns: ['id'] },
      'site.db/visits': {
        added: [
          { user: 1, page: '/' },
          { user: 1, page: '/b' },
        ],
        removed: [],
        idColumns: ['user'],
      },
    });
  });

  test.each(['threads', 'processes'])(
    'a delayed transaction holds no lock against other %s',
    async (kind) => {
      const { output, lines, changes } = await ran(
        mode,
        `
def sign_up():
    db = connect()
    if not db.execute('SELECT * FROM users').fetchall(): attempt(db, "INSERT INTO users (name) VALUES ('ann')")
twice('${kind}', sign_up)`,
        holding(2),
      );
      expect(output).toEqual(['ok', 'ok']);
      expect(lines).toEqual(['read', 'write users', 'read', 'write users']);
      expect(changes['site.db/users']!.added).toHaveLength(2);
    },
  );

  test('waiting for the write lock is part of the call', async () => {
    const { lines } = await ran(
      mode,
      `
def visit():
    db = connect()
    db.execute('SELECT * FROM users').fetchall()
    db.execute('BEGIN IMMEDIATE'); time.sleep(0.3); db.execute("INSERT INTO visits VALUES (1, '/')"); db.execute('COMMIT')
twice('processes', visit)`,
    );
    expect(lines).toEqual(['read', 'write visits', 'read', 'write visits']);
  });

  test('a failed transaction gets an I/O error, and the next one succeeds', async () => {
    const { output, lines, changes } = await ran(
      mode,
      `
db = connect()
for name in 'ab': attempt(db, f"INSERT INTO users (name) VALUES ('{name}')")`,
      () => (call, number) => number === 1 && call.fail(),
    );
    expect(output).toEqual(['disk I/O error', 'ok']);
    expect(lines).toEqual(['SQLITE_IOERR: disk I/O error', 'write users']);
    expect(changes['site.db/users']!.added).toEqual([{ id: 1, name: 'b' }]);
  });

  test('the pages that a killed writer has spilled are not changes', async () => {
    const { lines, changes } = await ran(
      mode,
      `
db = connect()
db.executescript("PRAGMA cache_size = 2; INSERT INTO users (name) VALUES ('ann'); BEGIN; UPDATE users SET name = 'bob'")
db.executemany('INSERT INTO visits VALUES (1, ?)', [('x' * 3000,)] * 30)
os._exit(1)`,
    );
    expect(lines).toEqual(['write users', 'write nothing']);
    expect(changes).toEqual({
      'site.db/users': { added: [{ id: 1, name: 'ann' }], removed: [], idColumns: ['id'] },
    });
  });
});

test.runIf(canRun)('without locks, a run of writes is a transaction', async () => {
  const { lines, changes } = await ran(
    'delete',
    `
db = sqlite3.connect('file:site.db?nolock=1', uri=True, isolation_level=None)
db.execute('PRAGMA journal_mode = memory')
for name in 'ab': attempt(db, f"INSERT INTO users (name) VALUES ('{name}')"); time.sleep(0.01)`,
  );
  expect(lines).toEqual(['write users', 'write users']);
  expect(changes['site.db/users']!.added).toHaveLength(2);
});

test.runIf(canRun)(
  'a delayed thread that has no busy handler gets SQLITE_BUSY, which its result shows',
  async () => {
    const { output, lines } = await ran(
      'delete',
      `
db = sqlite3.connect('site.db', timeout=0, check_same_thread=False)
db.execute('SELECT * FROM users').fetchall()
twice('threads', lambda: attempt(db, 'SELECT * FROM users'))`,
      holding(2),
    );
    expect(output).toEqual(['database is locked', 'ok']);
    expect(lines).toEqual(['read', 'SQLITE_BUSY: database is locked', 'read']);
  },
);
