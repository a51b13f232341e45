import { test } from 'momus/test';

test('prints what it sees', async ({ host, record, sleep }) => {
  const machine = host('machine');
  await machine.start('as-real.cjs');
  while (!machine.output.includes('\n')) await sleep('1 s');
  await record('seen', null, () => machine.output);
});
