import { clearLine, cursorTo } from 'node:readline';
import { cut } from '../../report/layout.ts';
import type { RunProgress } from '../../run/pool/run-progress.ts';
import type { Driver } from '../../search/driver.ts';
import { describeRun, describeSlowRun } from '../reports/run-progress.ts';
import type { Terminal } from './terminal.ts';
import { formatRoughDuration } from './time-left.ts';

/** The redraw interval of the bar, and the interval between progress lines without a terminal, in ms. */
const REDRAW_INTERVAL_MS = 100;
const LINE_INTERVAL_MS = 10_000;

/** A single run shows its progress on a terminal only after this many ms. */
const QUIET_MS = 3_000;

/** Prints something while progress is shown, without mixing it into the progress line. */
export type PrintAbove = (print: () => void) => void;

interface Progress {
  readonly total: number;
  readonly unit: string;
  readonly done: () => number;
  /** When the work ends at the latest, on the clock of `performance.now()`. */
  readonly deadline?: number;
  /** Says why the work is slow, if it is. */
  readonly details?: () => string[];
}

/** The progress of a driver: its trials while it has searches, and otherwise its runs. */
export function progressOf({ pool, trials, deadline }: Driver, plannedRuns: () => number): Progress {
  const isSearching = () => trials.expected > trials.done;
  return {
    get total() {
      return isSearching() ? trials.expected : Math.max(plannedRuns(), pool.runsDone + 1);
    },
    get unit() {
      return isSearching() ? 'trials' : 'runs';
    },
    done: () => (isSearching() ? trials.done : pool.runsDone),
    deadline,
    details: () => describeSlowRun(pool.activeRuns),
  };
}

/** Shows progress while `body` runs: a bar on an interactive terminal, and otherwise a periodic line. */
export async function withProgress<T>(
  progress: Progress,
  terminal: Terminal,
  body: (printAbove: PrintAbove) => Promise<T>,
): Promise<T> {
  const end = terminal.watched ? await showBar(progress) : printLines(progress, terminal);
  try {
    return await body(terminal.watched ? aboveBar : (print) => print());
  } finally {
    end();
  }
}

/** Shows what a single run of servers is doing, once it turns out to be slow. */
export async function withRunProgress<T>(
  current: () => RunProgress | undefined,
  terminal: Terminal,
  body: (printAbove: PrintAbove) => Promise<T>,
): Promise<T> {
  const began = performance.now();
  const { watched, width } = terminal;
  let isDrawn = false;
  const printAbove: PrintAbove = (print) => (isDrawn ? aboveBar(print) : print());
  const show = () => {
    const [run, elapsed] = [current(), performance.now() - began];
    if (run === undefined || elapsed < QUIET_MS) return;
    const line = `after ${formatRoughDuration(elapsed)}: ${describeRun(run)}`;
    if (!watched) return terminal.err(line, 'progress');
    isDrawn = true;
    // The cursor returns to the start of the line, so that other output replaces it.
    aboveBar(() => process.stderr.write(`${cut(line, width - 1)}\r`));
  };
  const timer = setInterval(show, watched ? REDRAW_INTERVAL_MS : LINE_INTERVAL_MS);
  try {
    return await body(printAbove);
  } finally {
    clearInterval(timer);
    printAbove(() => {});
  }
}

/** Clears the bar and prints. The next update redraws the bar below. */
function aboveBar(print: () => void): void {
  cursorTo(process.stderr, 0);
  clearLine(process.stderr, 0);
  print();
}

/** Creates a function that estimates the remaining time from the rate so far. `total` may change meanwhile. */
function timeLeft(progress: Progress): () => string {
  const began = performance.now();
  return () => {
    const done = progress.done();
    if (done === 0 || done >= progress.total) return '';
    const now = performance.now();
    const estimate = ((now - began) / done) * (progress.total - done);
    return `, about ${formatRoughDuration(Math.min(estimate, Math.max(0, (progress.deadline ?? Infinity) - now)))} left`;
  };
}

async function showBar(progress: Progress): Promise<() => void> {
  const { done } = progress;
  const left = timeLeft(progress);
  const { Presets, SingleBar } = await import('cli-progress');
  const format = ' {bar} {value} of {total} {unit} · {duration_formatted}{left}';
  const bar = new SingleBar({ format, clearOnComplete: true, hideCursor: true }, Presets.shades_classic);
  bar.start(progress.total, 0, { unit: progress.unit, left: '' });
  const timer = setInterval(() => {
    bar.setTotal(progress.total);
    bar.update(done(), { unit: progress.unit, left: [left(), ...(progress.details?.() ?? [])].join('; ') });
  }, REDRAW_INTERVAL_MS);
  return () => {
    clearInterval(timer);
    bar.stop();
  };
}

function printLines(progress: Progress, terminal: Terminal): () => void {
  const { done } = progress;
  const left = timeLeft(progress);
  let printed: number | undefined;
  const timer = setInterval(() => {
    const details = progress.details?.() ?? [];
    if (done() === printed && details.length === 0) return;
    printed = done();
    terminal.err(
      [`${printed} of ${progress.total} ${progress.unit}${left()}`, ...details].join('; '),
      'progress',
    );
  }, LINE_INTERVAL_MS);
  return () => clearInterval(timer);
}
