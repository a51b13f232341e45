import { parseArgs } from 'node:util';
import type { Fault } from '../../src/core/faults/fault.ts';
import { inSeconds, type Nanos, SECOND } from '../../src/core/world/nanos.ts';
import { table } from '../../src/report/layout.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { RunPool } from '../../src/run/pool/run-pool.ts';
import { findTurn } from '../../src/run/why/search.ts';
import { Turns } from '../../src/run/why/turns.ts';
import { firstFailing, MAX_SEEDS } from '../first-failing.ts';
import { CAUSES, type Cause } from './causes.ts';

/**
 * `npm run bench -- why [SYSTEM ...] [--threads 1]`: how often `momus why` names the cause of a seeded bug, by what was written down of it before (`causes.ts`).
 * Each bug runs with the workload and nemeses that bring it out, for 20 s, under the first seed that fails.
 */

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { threads: { type: 'string' } },
});
const pool = new RunPool(values.threads === undefined ? {} : { threads: Number(values.threads) });
const rows = [['system', 'bug', 'cause', 'answer', 'futures', '']];
let right = 0;
for (const [system, bugs] of Object.entries(CAUSES)) {
  if (positionals.length > 0 && !positionals.includes(system)) continue;
  for (const [bug, cause] of Object.entries(bugs)) {
    const failing = await firstFailing(pool, system, bug, 20 * SECOND);
    if (failing === undefined) {
      rows.push([system, bug, `not found in ${MAX_SEEDS} runs of 20 s`]);
      continue;
    }
    const turns = new Turns();
    const { outcome, history } = await runSpec(failing, { onHappening: turns.listen, states: true });
    const found = await findTurn(outcome, history, turns, { pool });
    const faults = turns
      .until(Number.POSITIVE_INFINITY, 0)
      .flatMap(({ happening }) => (happening.what === 'fault' ? [happening] : []));
    const at = indexOfCause(cause, faults, found.violation.complete);
    const named = found.answer === 'moment' ? faultsUntil(found.event!.time) : Number.NaN;
    // Where no such fault had struck before, ordinary chance was enough.
    const isRight = at < 0 ? found.answer === 'always' : Math.abs(named - (at + 1)) <= 1;
    if (isRight) right++;
    const answer =
      found.answer === 'moment' ? `${inSeconds(found.event!.time)} ${found.event!.text}` : found.answer;
    const truth = at < 0 ? 'always' : `${inSeconds(faults[at]!.time)} ${faults[at]!.fault.kind}`;
    rows.push([system, bug, truth, answer, String(found.runs), isRight ? '✓' : '✗']);
    console.log(rows.at(-1)!.join('  '));

    function faultsUntil(time: Nanos): number {
      return faults.filter((fault) => fault.time <= time).length;
    }
  }
}
await pool.close();
console.log(`\n${table(rows)}\n\n${right} of ${rows.length - 1} within one fault of the cause (aim: 80 %)`);

/** The place of the cause among the faults of a run; -1 where there is none. */
function indexOfCause(
  cause: Cause,
  faults: readonly { readonly time: Nanos; readonly fault: Fault }[],
  complete: Nanos,
): number {
  if (cause === 'always') return -1;
  if ('last' in cause)
    return faults.findLastIndex(({ fault, time }) => cause.last.includes(fault.kind) && time <= complete);
  return faults.findIndex(({ fault, time }) => cause.next.includes(fault.kind) && time > complete);
}
