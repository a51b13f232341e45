import PgBoss from 'pg-boss';

const boss = new PgBoss({ host: 'db', user: 'postgres', database: 'postgres', max: 2 });
boss.on('error', () => {});
await boss.start();
await boss.work('orders', { pollingIntervalSeconds: 1 }, async () => {});
