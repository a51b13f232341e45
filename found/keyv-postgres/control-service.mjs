import { createServer } from 'node:http';
import Keyv from 'keyv';
import { Store } from './patched.mjs';

const keyv = new Keyv({ store: new Store({ uri: 'postgres://postgres@db/postgres' }) });
keyv.on('error', () => {});
await keyv.set('greeting', 'welcome');

createServer(async (_, response) => {
  response.end(await keyv.get('greeting').catch(() => 'sorry'));
}).listen(3000);
