// store BACKEND write: commits transactions until it is killed, and prints the number of each after its commit.
// store BACKEND check: verifies the database, and prints the number of its last transaction.
// Transaction n stores n in the counter and rewrites two of the rows, so a partial transaction is detected.
#include <lmdb.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define ROWS 16
#define MAX_VALUE 6000

static void fail(const char *what, const char *why) {
  fprintf(stderr, "%s: %s\n", what, why);
  exit(1);
}

/* The value that transaction n writes. Returns its length. */
static int value_of(int n, char *value) {
  int length = 100 + n * 1237 % (MAX_VALUE - 100);
  memset(value, 'a' + n % 26, length);
  return length;
}

static int writes(int n, int row) { return row == n % ROWS || row == n * 7 / 2 % ROWS; }

static void verify(int last, int row, const void *found, int length) {
  char value[MAX_VALUE];
  int n = last;
  while (n > 0 && !writes(n, row)) n--;
  int expected = n == 0 ? 0 : value_of(n, value);
  if (length != expected || (length > 0 && memcmp(found, value, length) != 0)) fail("check", "a row has the wrong value");
}

static void acknowledge(int n) {
  printf("%d\n", n);
  fflush(stdout);
  usleep(100);
}

static sqlite3 *db;

/* Runs a statement up to its first row. The next call finalizes it. */
static sqlite3_stmt *sql(const char *text, int number, const char *value, int length) {
  static sqlite3_stmt *statement;
  sqlite3_finalize(statement);
  if (sqlite3_prepare_v2(db, text, -1, &statement, NULL) != SQLITE_OK) fail(text, sqlite3_errmsg(db));
  sqlite3_bind_int(statement, 1, number);
  if (value) sqlite3_bind_blob(statement, 2, value, length, SQLITE_TRANSIENT);
  int result = sqlite3_step(statement);
  if (result != SQLITE_ROW && result != SQLITE_DONE) fail(text, sqlite3_errmsg(db));
  return statement;
}

static void with_sqlite(const char *mode, const char *synchronous, int is_writer) {
  char text[MAX_VALUE];
  if (sqlite3_open("db", &db) != SQLITE_OK) fail("open", sqlite3_errmsg(db));
  snprintf(text, sizeof text, "PRAGMA synchronous=%s", synchronous);
  sql(text, 0, NULL, 0);
  snprintf(text, sizeof text, "PRAGMA journal_mode=%s", mode);
  sql(text, 0, NULL, 0);
  sql("PRAGMA wal_autocheckpoint=20", 0, NULL, 0);
  sql("CREATE TABLE IF NOT EXISTS t (k INTEGER PRIMARY KEY, v)", 0, NULL, 0);
  int last = sqlite3_column_int(sql("SELECT v FROM t WHERE k = -1", 0, NULL, 0), 0);
  for (int n = last + 1; is_writer; n++) {
    sql("BEGIN", 0, NULL, 0);
    for (int row = 0; row < ROWS; row++)
      if (writes(n, row)) sql("REPLACE INTO t VALUES (?, ?)", row, text, value_of(n, text));
    sql("REPLACE INTO t VALUES (-1, ?)", n, NULL, 0);
    sql("COMMIT", 0, NULL, 0);
    acknowledge(n);
  }
  const char *integrity = (const char *)sqlite3_column_text(sql("PRAGMA integrity_check", 0, NULL, 0), 0);
  if (strcmp(integrity, "ok") != 0) fail("integrity_check", integrity);
  for (int row = 0; row < ROWS; row++) {
    sqlite3_stmt *found = sql("SELECT v FROM t WHERE k = ?", row, NULL, 0);
    const void *value = sqlite3_column_blob(found, 0);
    verify(last, row, value, sqlite3_column_bytes(found, 0));
  }
  acknowledge(last);
}

#define MDB(call)                                  \
  do {                                             \
    int error = call;                              \
    if (error) fail(#call, mdb_strerror(error));   \
  } while (0)

static void with_lmdb(int flags, int is_writer) {
  MDB_env *env;
  MDB_txn *txn;
  MDB_dbi dbi;
  char text[MAX_VALUE];
  int row = -1, last = 0;
  MDB_val key = {sizeof row, &row}, value;
  MDB(mdb_env_create(&env));
  MDB(mdb_env_set_mapsize(env, 1 << 30));
  MDB(mdb_env_open(env, "db", MDB_NOSUBDIR | flags, 0644));
  MDB(mdb_txn_begin(env, NULL, 0, &txn));
  MDB(mdb_dbi_open(txn, NULL, 0, &dbi));
  if (mdb_get(txn, dbi, &key, &value) == 0) memcpy(&last, value.mv_data, sizeof last);
  for (int n = last + 1; is_writer; n++) {
    for (row = -1; row < ROWS; row++) {
      value = row < 0 ? (MDB_val){sizeof n, &n} : (MDB_val){value_of(n, text), text};
      if (row < 0 || writes(n, row)) MDB(mdb_put(txn, dbi, &key, &value, 0));
    }
    MDB(mdb_txn_commit(txn));
    acknowledge(n);
    MDB(mdb_txn_begin(env, NULL, 0, &txn));
  }
  for (row = 0; row < ROWS; row++) {
    if (mdb_get(txn, dbi, &key, &value) != 0) value.mv_size = 0;
    verify(last, row, value.mv_data, value.mv_size);
  }
  acknowledge(last);
}

int main(int argc, char **argv) {
  if (argc != 3) fail("usage", "store BACKEND write|check");
  int is_writer = strcmp(argv[2], "write") == 0;
  if (strcmp(argv[1], "sqlite-delete") == 0) with_sqlite("DELETE", "FULL", is_writer);
  else if (strcmp(argv[1], "sqlite-extra") == 0) with_sqlite("DELETE", "EXTRA", is_writer);
  else if (strcmp(argv[1], "sqlite-wal") == 0) with_sqlite("WAL", "FULL", is_writer);
  else if (strcmp(argv[1], "sqlite-off") == 0) with_sqlite("DELETE", "OFF", is_writer);
  else if (strcmp(argv[1], "lmdb") == 0) with_lmdb(0, is_writer);
  else if (strcmp(argv[1], "lmdb-writemap") == 0) with_lmdb(MDB_WRITEMAP, is_writer);
  else if (strcmp(argv[1], "lmdb-nosync") == 0) with_lmdb(MDB_WRITEMAP | MDB_NOSYNC, is_writer);
  else fail("unknown backend", argv[1]);
}
