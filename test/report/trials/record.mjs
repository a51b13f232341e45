// Records a stored finding of --interleave for trials.test.ts. Run it in the directory of the finding's test, after a build:
//
//     node PATH/TO/record.mjs .momus/runs/RUN NAME
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { performTest } from '../../../dist/src/run/perform/perform-test.js';
import { resolveStoredSpec } from '../../../dist/src/run/stored-runs/resolve-stored-spec.js';

const [run, name] = process.argv.slice(2);
const { history, callDetails } = await performTest(await resolveStoredSpec(join(run, 'spec.yaml')), {});
const events = [...history].filter(({ f }) => f.startsWith('trial/')).map(({ f, value }) => ({ f, value }));
writeFileSync(
  join(import.meta.dirname, 'recorded', `${name}.jsonl`),
  [...events, callDetails].map((part) => `${JSON.stringify(part)}\n`).join(''),
);
process.exit();
