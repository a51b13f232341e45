import { stat } from 'node:fs/promises';
import { createServer } from 'node:net';

async function main() {
  while (performance.now() < 1_200) await stat('reading.mjs');
  createServer().listen(80);
}
main();
