// Runs the specs of a JSON Lines file with any checkout, as a campaign does, and prints the validity of each run.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const [checkout, file] = process.argv.slice(2);
const load = (path: string) => import(pathToFileURL(join(checkout!, 'dist/src', path)).href);
const { RunPool }: typeof import('../../src/run/pool/run-pool.ts') = await load('run/pool/run-pool.js');

const pool = new RunPool({ threads: 1 });
for (const line of readFileSync(file!, 'utf8').trimEnd().split('\n')) {
  const result = await pool.runOne(
    // An older checkout would imitate the release of the stamp.
    { ...JSON.parse(line), semantics: undefined },
    { bringsLogs: true, skipsSnapshots: true },
  );
  if (result.state !== 'judged') throw new Error(JSON.stringify(result));
  console.log(result.outcome.valid);
}
await pool.close();
