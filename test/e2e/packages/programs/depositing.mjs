/** Two servers of a bank on one database, and three customers who pay in while all that can break breaks. */
export async function depositing({ host, faults, record, sleep, random }, way) {
  await host('db').start('postgres');
  const banks = ['bank1', 'bank2'];
  for (const bank of banks) await host(bank).start('programs/bank.mjs', way);

  async function ask(path, method) {
    const options = { method, signal: AbortSignal.timeout(2000) };
    const answer = await fetch(`http://${random(banks)}:3000${path}`, options);
    if (!answer.ok) throw new Error(`status ${answer.status}`);
    return answer.json();
  }
  const customers = ['ann', 'bob', 'cyd'].map((name) =>
    host(name).run(async () => {
      for (let n = 0; n < 20; n++) {
        await record('add', 1, async () => void (await ask('/deposit', 'POST')));
        await sleep(random(500));
      }
    }),
  );
  await Promise.all([
    faults({ for: '8 s', reconnect: banks, 'disk:kinds=lose-unsynced': ['db'] }),
    ...customers,
  ]);
  await sleep('10 s');
  await record('read', null, () => ask('/balance', 'GET'));
}
