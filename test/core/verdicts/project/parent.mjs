import { spawnWorker } from './spawn.mjs';

const place = process.argv.at(-1);
await spawnWorker(place, place);
