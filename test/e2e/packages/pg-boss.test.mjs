import assert from 'node:assert/strict';
import { test } from 'momus/test';
import PgBoss from 'pg-boss';

const join = () => new PgBoss({ host: 'db', user: 'postgres', database: 'postgres', max: 2 });

test.each(5)('pg-boss: each job is done though a worker is killed', async (tools) => {
  const { host, faults, sleep, random } = tools;
  await host('db').start('postgres');
  const boss = host('shop').run(join);
  boss.on('error', () => {});
  await boss.start();
  await boss.createQueue('orders', { name: 'orders', retryLimit: 20, expireInSeconds: 5 });
  await host('worker').start('programs/pg-boss.mjs');
  const orders = async () => {
    for (let n = 0; n < 10; n++) {
      await boss.send('orders', { n });
      await sleep(random(1000));
    }
  };
  await Promise.all([faults({ for: '8 s', kill: ['worker'] }), orders()]);
  await sleep('180 s');
  const { rows } = await boss.getDb().executeSql("SELECT state FROM pgboss.job WHERE name = 'orders'");
  assert.deepEqual(
    rows.map(({ state }) => state),
    Array(10).fill('completed'),
  );
});
