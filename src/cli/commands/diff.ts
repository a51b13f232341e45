import { basename } from 'node:path';
import type { History } from '../../../histories/history.ts';
import type { Op } from '../../../histories/op.ts';
import { readHistory } from '../../../histories/read.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { readSpecFile } from '../../core/spec/file/read-spec.ts';
import { grouped } from '../../core/text/counts.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import { divergence } from '../../report/divergence.ts';
import { firstDifference } from '../../run/stored-runs/compare-runs.ts';
import { isFile } from '../../store/plain-file.ts';
import { openRun } from '../../store/recorded-run.ts';
import { Store } from '../../store/store.ts';
import type { DiffFlags } from '../flags/flags.ts';
import { reportFile } from '../reports/report-file.ts';
import { reportPage } from '../reports/report-page.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** A run to compare. */
interface Side {
  readonly history: History;
  /** The settings of the run's spec; empty for a bare history file. */
  readonly settings: Readonly<Record<string, unknown>>;
}

/** `momus diff`: shows where two runs diverge. Returns 0 if they are identical, and 1 otherwise. */
export async function diff(
  run: string,
  other: string,
  flags: DiffFlags,
  terminal: Terminal,
): Promise<number> {
  const { paint } = terminal;
  const writePage = diffPage(run, other, flags, terminal);
  const [a, b] = [await sideOf(run, flags), await sideOf(other, flags)];
  const settings = differentSettings(a, b);
  const index = firstDifference(a.history, b.history);
  const { history } = index < a.history.length ? a : b;
  const isSame = index === a.history.length && index === b.history.length;
  if (flags.json) {
    const event = isSame
      ? {}
      : { event: history.number(index), events: [a, b].map((side) => eventAt(side, index)) };
    terminal.out(jsonOutput({ same: isSame, alike: index, ...event, settings }));
  } else {
    for (const {
      name,
      values: [first, second],
    } of settings)
      terminal.out(paint.dim(`${name}: ${settingText(first)} and ${settingText(second)}`));
    if (isSame) terminal.out(`${paint.green('✓')} the same ${grouped(index)} events`);
    else {
      const after = index === 0 ? '' : `, after ${grouped(index)} identical events`;
      terminal.out(`the histories diverge at event ${grouped(history.number(index))}${after}\n`);
      terminal.out(divergence(a.history, b.history, index, terminal));
      terminal.out(`\n${paint.red('-')} ${run}\n${paint.green('+')} ${other}`);
    }
  }
  await writePage();
  return isSame ? EXIT.valid : EXIT.invalid;
}

/** Creates the page writer for `--report`, a no-op without the flag. Throws a `UsageError` if a side is not a stored run. */
function diffPage(
  run: string,
  other: string,
  { report, store, json }: DiffFlags,
  terminal: Terminal,
): () => Promise<void> {
  if (report === undefined) return async () => {};
  for (const side of [run, other])
    if (isFile(side))
      throw new UsageError(`--report: ${side} is a history file, but a report needs two stored runs`);
  const folders = [run, other].map((side) => new Store(store).find(side));
  const file = reportFile(report, `${folders.map((folder) => basename(folder)).join('-')}.html`);
  const runs = folders.map((folder) => ({ folder }));
  return () => reportPage(file, runs, { json }, terminal);
}

async function sideOf(run: string, { store }: DiffFlags): Promise<Side> {
  if (isFile(run)) return { history: (await readHistory(run, { processes: 'any' })).history, settings: {} };
  const recorded = openRun(new Store(store).find(run));
  return { history: await recorded.history(), settings: readSpecFile(recorded.specFile).data };
}

/** Returns the event at `index`, or null if the history has ended. */
function eventAt({ history }: Side, index: number): Op | null {
  return index < history.length ? history.op(index) : null;
}

/** A setting whose value differs between the two specs. */
interface DifferentSetting {
  readonly name: string;
  readonly values: readonly [one: unknown, other: unknown];
}

function settingText(value: unknown): string {
  return JSON.stringify(value) ?? 'not set';
}

function differentSettings(a: Side, b: Side): DifferentSetting[] {
  const names = new Set([...Object.keys(a.settings), ...Object.keys(b.settings)]);
  return [...names].flatMap((name) => {
    const values = [a.settings[name], b.settings[name]] as const;
    return settingText(values[0]) === settingText(values[1]) ? [] : [{ name, values }];
  });
}
