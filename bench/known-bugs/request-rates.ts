// Measures the requests per CPU second of the workload `compare`, in native runs and in virtual time.
//   npm run bench -- requests [SYSTEM ...] [--budget 2m] [--seed 1] [--param NAME=VALUE]
// Each figure includes the starts of the servers and all checks. Shrinking is left out.
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '../../src/core/runtime/remove.ts';
import { parseDuration, SECOND } from '../../src/core/world/nanos.ts';
import type { RunSummary } from '../../src/findings/run-summary.ts';
import { ROOT } from '../as-user.ts';
import { linesIn, search } from './search.ts';

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    budget: { type: 'string', default: '2m' },
    seed: { type: 'string', default: '1' },
    param: { type: 'string', multiple: true, default: [] },
  },
});
const budget = parseDuration(flags.budget, '--budget') / SECOND;
const systems = positionals.length > 0 ? positionals : ['redis-sentinel', 'sqlite', 'postgres', 'etcd'];

console.log('| server | native | virtual time | ratio |\n|---|---|---|---|');
for (const system of systems) {
  const store = mkdtempSync(join(tmpdir(), 'momus-requests-'));
  try {
    const parameters = flags.param.flatMap((pair) => ['--param', pair]);
    const args = [system, '--workload', 'compare', '--seed', flags.seed, ...parameters];
    // Only the CPU time up to the last finished run counts.
    let finished = { runs: 0, seconds: 0 };
    const isEnough = ({ runs, seconds }: typeof finished) => {
      if (runs > finished.runs) finished = { runs, seconds };
      return false;
    };
    await search({ checkout: ROOT, args, store, budget, isEnough });
    const lines = linesIn(store).slice(0, finished.runs);
    const sum = (of: (line: RunSummary) => number | undefined) =>
      lines.reduce((total, line) => total + (of(line) ?? 0), 0);
    const nativeSeconds = sum(({ native }) => native?.counts.cpuTime) / 1_000;
    const shrinkSeconds = sum(({ native }) => native?.counts.shrinkTime) / 1_000;
    const native = sum(({ native }) => native?.counts.requests) / nativeSeconds;
    const virtual = sum(({ operations }) => operations) / (finished.seconds - nativeSeconds - shrinkSeconds);
    console.log(
      `| ${system} | ${Math.round(native)} | ${Math.round(virtual)} | ${(native / virtual).toFixed(1)} |`,
    );
  } finally {
    removeTree(store);
  }
}
