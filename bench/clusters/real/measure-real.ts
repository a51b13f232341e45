import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { LEARNED } from '../../../src/store/learned-file.ts';
import { adoptOrphans } from '../../../src/worlds/traced/trace/subreaper.ts';
import { commandIn, failureOf, linesIn, usedSeconds } from '../../known-bugs/search.ts';
import { coverageIn } from '../coverage.ts';
import { type Measurement, newStore } from '../measure.ts';
import { prepare } from '../prepare.ts';
import type { Row } from '../sets.ts';
import { hasShownAll } from './results.ts';

/** Time between samples, ms. */
const POLL = 1_000;

/**
 * Runs a campaign or a plain test with the row's budget, as a user would, and notes the CPU time at which each run appears in the store.
 * It counts all descendants of this process, so a process measures only one row.
 */
export async function measureReal(row: Row, checkout: string, seed: number): Promise<Measurement> {
  const { name, subject, budget, plain, previousStore } = row;
  const cwd = prepare(checkout, subject);
  const store = newStore(name);
  if (previousStore) cpSync(join(previousStore, LEARNED), join(store, LEARNED), { recursive: true });
  const [runs, log] = [join(store, 'runs'), join(store, 'output.txt')];
  const args = [
    ...[
      plain ? 'test' : 'campaign',
      subject.sources.length > 0 ? `./${subject.module}` : subject.module,
      ...(plain ?? []),
    ],
    ...['--seed', String(seed), '--budget', `${budget}s`, '--store', store, '--threads', '1', '--no-report'],
  ];
  adoptOrphans();
  const before = usedSeconds();
  const output = openSync(log, 'w');
  const momus = spawn(process.execPath, [commandIn(checkout), ...args], {
    cwd,
    stdio: ['ignore', output, output],
  });
  const exited = once(momus, 'exit');
  const stored: Record<string, number> = {};
  const readFailures = () =>
    Object.entries(stored)
      .filter(([run]) => existsSync(join(runs, run, 'verdict.json')))
      .map(([run, at]) => failureOf(store, run, at))
      .filter(({ anomalies }) => anomalies.length > 0);
  let seconds = 0;
  let examined = 0;
  while (momus.exitCode === null && momus.signalCode === null) {
    await Promise.race([exited, sleep(POLL)]);
    seconds = usedSeconds() - before;
    for (const run of existsSync(runs) ? readdirSync(runs) : []) stored[run] ??= seconds;
    // The latest runs may not be complete yet.
    const settled = Object.values(stored).every((at) => at < seconds) ? Object.keys(stored).length : examined;
    if (row.until === undefined || settled === examined || momus.killed) continue;
    examined = settled;
    if (hasShownAll({ row, failures: readFailures() }, new RegExp(row.until))) momus.kill('SIGINT');
  }
  const text = readFileSync(log, 'utf8');
  const count = /^(?:stopped after )?([\d,]+)(?: of [\d,]+)? runs?:/m.exec(text)?.[1];
  // A command without a summary has crashed, and would seem to have missed the bugs.
  if (count === undefined) throw new Error(text);
  const undecided = linesIn(store).filter(({ valid }) => typeof valid !== 'boolean').length;
  const failures = readFailures();
  const coverage = coverageIn(store);
  return {
    store,
    seconds,
    runs: Number(count.replaceAll(',', '')),
    undecided,
    failures,
    coverage,
    others: [],
  };
}
