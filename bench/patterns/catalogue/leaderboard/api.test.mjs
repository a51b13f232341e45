import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('leaderboard', { accept }, async ({ host }) => {
  await start(host, ['redis'], env);
  await send(204, 'POST /seasons/12/results', { match: 'm-801', player: 'ann', points: 30 });
  await send(204, 'POST /seasons/12/results', { match: 'm-801', player: 'ben', points: 45 });
  await send(204, 'POST /seasons/12/results', { match: 'm-802', player: 'ann', points: 25 });
  same(await send(200, 'GET /seasons/12/top'), [{ player: 'ann', points: 55 }, { player: 'ben', points: 45 }]);
  same((await send(200, 'GET /seasons/12/players/ann')).matches, 2);
});
