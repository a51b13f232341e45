import { parseArgs } from 'node:util';
import { SECOND } from '../src/core/world/nanos.ts';
import { worldsOf } from '../src/core/world/system.ts';
import { table } from '../src/report/layout.ts';
import { runSpec } from '../src/run/perform/run-spec.ts';
import { RunPool } from '../src/run/pool/run-pool.ts';
import { registry } from '../src/run/registry.ts';
import { shrinkRun } from '../src/search/shrink/shrink-run.ts';
import { firstFailing, MAX_SEEDS } from './first-failing.ts';
import { writeResults } from './result-file.ts';

/**
 * `npm run bench -- shrink [SYSTEM ...]`: how small the first failing run of each bug becomes, and how long that takes. Each bug
 * runs with the workload and nemeses that bring it out, for 10 s.
 */

const { positionals } = parseArgs({ allowPositionals: true });
const pool = new RunPool();
const rows = [['system', 'bug', 'operations', 'faults', 'nodes', 'runs tried', 'time']];
const sizes: { readonly operations: number; readonly faults: number; readonly seconds: number }[] = [];
for (const system of Object.values(registry.systems)) {
  const { name, bugs } = system;
  if (worldsOf(system)[0] !== 'sim' || (positionals.length > 0 && !positionals.includes(name))) continue;
  for (const bug of Object.keys(bugs)) {
    const failing = await firstFailing(pool, name, bug, 10 * SECOND);
    if (failing === undefined) {
      rows.push([name, bug, `not found in ${MAX_SEEDS} runs of 10 s`]);
      continue;
    }
    const { outcome, history } = await runSpec(failing);
    const began = performance.now();
    const { spec, runs } = await shrinkRun(outcome, history, { pool });
    const seconds = (performance.now() - began) / 1e3;
    const [operations, faults] = [spec.script.operations.length, spec.script.faults.length];
    sizes.push({ operations, faults, seconds });
    rows.push([name, bug, ...[operations, faults, spec.nodes, runs].map(String), `${seconds.toFixed(1)} s`]);
    console.log(rows.at(-1)!.join('  '));
  }
}
await pool.close();
if (positionals.length === 0) writeResults('shrink', rows);
console.log(`\n${table(rows)}`);
const median = (of: 'operations' | 'faults' | 'seconds') =>
  [...sizes.map((size) => size[of])].sort((a, b) => a - b)[sizes.length >> 1];
console.log(
  `\nmedian of ${sizes.length}: ${median('operations')} operations (aim: 10), ${median('faults')} faults (aim: 5), ` +
    `${median('seconds')?.toFixed(1)} s (aim: 30)`,
);
