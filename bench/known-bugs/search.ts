import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Verdict } from '../../checkers/checker.ts';
import { withoutGuarantee } from '../../checkers/glossary/guarantees.ts';
import type { Verification } from '../../histories/compared-operations.ts';
import type { Op } from '../../histories/op.ts';
import { readSpecFile } from '../../src/core/spec/file/read-spec.ts';
import type { RunSummary } from '../../src/findings/run-summary.ts';
import { LEARNED } from '../../src/store/learned-file.ts';
import { SiteFile, type StoredSite } from '../../src/store/site-file.ts';
import { adoptOrphans } from '../../src/worlds/traced/trace/subreaper.ts';
import { ofChildren, statOf } from '../as-user.ts';
import type { Failure, Find, Search } from './outcome.ts';

export interface SearchOptions {
  /** A built checkout of Momus. */
  readonly checkout: string;
  /** The arguments of `momus campaign`. */
  readonly args: readonly string[];
  readonly store: string;
  /** CPU time, s. */
  readonly budget: number;
  /** Time between samples of the campaign, ms. Default: 2,000. */
  readonly poll?: number;
  /** Whether the campaign may end before its budget is spent. Commands that it runs do not count towards the budget. */
  isEnough(search: Search): boolean;
}

/** Runs a general campaign on one thread until it has used its CPU time. Throws if the campaign ends by itself. */
export async function search({
  checkout,
  args,
  store,
  budget,
  poll = 2_000,
  isEnough,
}: SearchOptions): Promise<Search> {
  rmSync(store, { recursive: true, force: true });
  adoptOrphans();
  let before = usedSeconds();
  const flags = ['--store', store, '--threads', '1', '--budget', '1000h', '--no-report'];
  const momus = spawn(process.execPath, [commandIn(checkout), 'campaign', ...args, ...flags], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const [errors, exited] = [text(momus.stderr), once(momus, 'exit')];
  let found: Search = { store, seconds: 0, runs: 0, decided: 0, failures: [] };
  try {
    while (found.seconds < budget) {
      const ended = ofChildren();
      if (isEnough(found)) break;
      before += ofChildren() - ended;
      await sleep(poll);
      if (momus.exitCode !== null || momus.signalCode !== null)
        throw new Error((await errors).trim() || 'the campaign ended early');
      const seconds = usedSeconds() - before;
      const lines = linesIn(store).slice(found.runs);
      const mistake = lines.find((line) => line.mistake);
      if (mistake !== undefined) throw new Error(mistake.kinds?.[0]);
      found = {
        store,
        seconds,
        runs: found.runs + lines.length,
        decided: found.decided + lines.filter(({ valid }) => typeof valid === 'boolean').length,
        failures: [
          ...found.failures,
          ...lines.flatMap(({ valid, run }) =>
            valid === false && run ? [failureOf(store, run, seconds)] : [],
          ),
        ],
      };
    }
  } finally {
    momus.kill('SIGINT');
    await exited;
  }
  return found;
}

/** Whether a find replays with its fingerprint. */
export function replays(checkout: string, { store, run }: Find): boolean {
  const { stdout } = spawnSync(
    process.execPath,
    [commandIn(checkout), 'replay', run, '--store', store, '--json'],
    {
      encoding: 'utf8',
      maxBuffer: 2 ** 28,
    },
  );
  const stored = JSON.parse(readFileSync(join(store, 'runs', run, 'run.json'), 'utf8')) as {
    readonly fingerprint: string;
  };
  const replayed = JSON.parse(stdout || '{}') as { readonly fingerprint?: string; readonly valid?: unknown };
  return replayed.fingerprint === stored.fingerprint && replayed.valid === false;
}

/** The sites of all tables in a store, which an earlier release may have written. */
function sitesIn(store: string): StoredSite[] {
  return globSync(`{,${LEARNED}/}sites/*.json`, { cwd: store }).flatMap((file) =>
    Object.values(new SiteFile(store, basename(file, '.json')).read()),
  );
}

/** The number of faults that a campaign has tried at sites. */
export function trialsIn(store: string): number {
  return sitesIn(store)
    .flatMap(({ trials }) => Object.values(trials))
    .reduce((sum, count) => sum + count, 0);
}

/** The output of the servers in a run. A campaign does not store it, so this replays the run. */
export function replayedOutput(checkout: string, store: string, run: string): string {
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [commandIn(checkout), 'replay', run, '--store', store, '--log'],
    {
      encoding: 'utf8',
      maxBuffer: 2 ** 28,
    },
  );
  const writes = [...stdout.matchAll(/^ *[\d.]+ +\S+ +console\.\w+: (.*)$/gm)];
  if (writes.length === 0) throw new Error(`the replay of ${run} shows no output of a server: ${stderr}`);
  return writes.map(([, written]) => written!.replaceAll('\\n', '\n')).join('');
}

export function commandIn(checkout: string): string {
  return join(checkout, 'bin/momus.mjs');
}

/** The index lines of the only campaign in a store. */
export function linesIn(store: string): RunSummary[] {
  const campaigns = join(store, 'campaigns');
  const [name] = existsSync(campaigns) ? readdirSync(campaigns) : [];
  return name === undefined ? [] : jsonLines(join(campaigns, name, 'runs.jsonl'));
}

/** The complete lines of a file that may still be written. */
function jsonLines<T>(file: string): T[] {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
  return lines.map((line) => JSON.parse(line) as T);
}

/** Reads a stored invalid run. */
export function failureOf(store: string, run: string, seconds: number): Failure {
  const folder = join(store, 'runs', run);
  const { workload, nodes } = readSpecFile(join(folder, 'spec.yaml')).data;
  const { verdicts } = JSON.parse(readFileSync(join(folder, 'verdict.json'), 'utf8')) as {
    readonly verdicts: readonly Verdict[];
  };
  const events = jsonLines<Op>(join(folder, 'history.jsonl'));
  const paused = readsDuringPauses(events);
  const faults = events
    .filter(({ type }) => type === 'invoke')
    .flatMap((op) => (op.process === 'nemesis' ? [op] : asFault(op)));
  const anomalies = verdicts.flatMap((verdict) =>
    verdict.anomalies.map(({ kind, message, ops }) => {
      // The anomaly of an integrity check has no events.
      const before = faults.filter(({ index }) => ops.length === 0 || ops.some((op) => index < op));
      const names = before.map(
        ({ f, value }) => (value as { readonly operation?: string } | null)?.operation ?? f,
      );
      const evidence = withoutGuarantee({ message }).message;
      return {
        text: `${kind}: ${evidence}`,
        faults: [...new Set(names)],
        spansPause: ops.some((op) => paused.has(op)),
      };
    }),
  );
  return { run, seconds, workload: workload!, nodes: nodes!, anomalies };
}

/** The indexes of the invocations and completions of the reads that were pending at a node when it resumed. */
function readsDuringPauses(events: readonly Op[]): Set<number> {
  const pending = new Map<Op['process'], Op>();
  const indexes = new Set<number>();
  for (const event of events) {
    const { f, type, process, value, index } = event;
    if (f === 'process/resume' && type === 'invoke') {
      const { node } = value as { readonly node: string };
      for (const read of pending.values()) if (read.node === node) indexes.add(read.index);
    } else if (f === 'read' && type === 'invoke') pending.set(process, event);
    else if (f === 'read') {
      if (indexes.has(pending.get(process)?.index ?? -1)) indexes.add(index);
      pending.delete(process);
    }
  }
  return indexes;
}

/** The script of a native failure performs its restarts and its maintenance as operations of the client. */
function asFault(op: Op): Op[] {
  if (op.f === 'maintain') return [op];
  const { after } = op.f === 'verify' ? (op.value as Verification) : {};
  if (after === undefined) return [];
  // It precedes the difference that the same operation finds.
  return [{ ...op, index: op.index - 1, f: after === 'restart' ? 'maintenance/restart' : 'process/kill' }];
}

/** CPU time of all descendants of this process, whether they have ended or not, s. */
export function usedSeconds(): number {
  const TICKS = 100;
  const stats = new Map<string, string[]>();
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      stats.set(pid, statOf(pid));
    } catch {
      // It has just ended.
    }
  }
  const isBelow = (parent: string | undefined): boolean =>
    parent !== undefined && (parent === String(process.pid) || isBelow(stats.get(parent)?.[1]));
  const ticks = [...stats.values()].filter((stat) => isBelow(stat[1])).flatMap((stat) => stat.slice(11, 15));
  return ofChildren() + ticks.reduce((sum, field) => sum + Number(field), 0) / TICKS;
}
