import assert from 'node:assert/strict';

/** Kills the server at its fault sites, and then expects a working one. The shell command `prepare` runs before each start. */
export function scenario(prepare = ':') {
  return async ({ host, faults, sleep }) => {
    const [db, client] = [host('db'), host('client')];
    const sql = (text) =>
      client.run('psql', '-h', 'db', '-U', 'postgres', '-c', text).catch((error) => error);
    await db.run('initdb', '-D', 'data', '-U', 'postgres', '--no-sync');
    await db.run('sh', '-c', 'echo host all all all trust >> data/pg_hba.conf');
    await db.start('sh', '-c', `${prepare}; exec postgres -D data -h '*'`);
    await Promise.all([
      sleep('1 ms').then(() => sql('CREATE TABLE events (id int)')),
      faults({ for: '3 s', 'sites:kinds=kill,interval=10ms,longest=40ms': ['db'] }),
    ]);
    await sleep('5 s');
    assert.equal((await sql('SELECT 1')).stderr, '');
  };
}
