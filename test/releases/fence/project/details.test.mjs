import { test } from 'momus/test';

test('details', async ({ always, record, sleep }) => {
  await record('read', null, () => -1);
  always('holds', () => false, { stock: -1 });
  await sleep(300);
});
