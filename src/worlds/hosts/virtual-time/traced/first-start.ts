import { createHash } from 'node:crypto';
import { existsSync, lstatSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EVENTS, THREAD } from '../../../../core/determinism/thread-state.ts';
import { type Nanos, SECOND } from '../../../../core/world/nanos.ts';
import type { ProgramToRun } from '../../../node/process/program.ts';
import { cachedDirectory, FALLBACK_CACHE, touchAndEvict } from '../../../servers/cached-directory.ts';
import type { Lan } from '../../../sim/sockets/lan.ts';
import { InteractiveInput } from '../../../traced/descriptors/interactive-input.ts';
import { tryLstat } from '../../../traced/disk/real-files.ts';
import type { MachineRoot, RootMount } from '../../../traced/kernel/files/machine-root.ts';
import type { Job } from '../../../traced/kernel/job.ts';
import type { VirtualKernel } from '../../../traced/kernel/machine.ts';
import { signalFrom } from '../../../traced/kernel/signals.ts';
import { ReadinessWatch } from '../../../traced/readiness-watch.ts';
import { newRunFolder, removeRunFolder } from '../../../traced/run-folder.ts';
import {
  type AloneOptions,
  copyFolder,
  isolatedMachine,
  isolatedMachineKey,
  setFutureTimes,
} from '../../../traced/setup-directory.ts';
import type { OutputChunk, TracedProgram } from '../../../traced/traced-host.ts';
import { programInRoot } from './program-in-root.ts';

/** Virtual time allowed for a program to start listening, then to settle, and to exit after the stop signal. */
const READY_TIMEOUT = 120 * SECOND;
const SETTLE_TIME = SECOND;
const STOP_TIMEOUT = 60 * SECOND;

const SIGTERM = 15;

/**
 * File names in the cache directory of a first start. Data directory `i` is stored as `i`, and its file owners as `owners<i>`. The
 * owner lists are written last; if they are missing, the program produced nothing that could be cached.
 */
const OWNERS = 'owners';
const OUTPUT = 'output';

/** The name prefix of cached starts, and how many are kept. */
const PREFIX = 'start-';
const MAX_CACHED_STARTS = 16;

/**
 * The directory of Momus's own code, packed or as sources. It is part of the cache key, because another build may run programs
 * differently.
 */
const OWN_CODE = ['../../../../packed/', '../../../../']
  .map((path) => fileURLToPath(new URL(path, import.meta.url)))
  .find(existsSync)!;

/** Describes the first start of a program, on a machine of its own. */
export interface FirstStart extends Omit<AloneOptions, 'root'> {
  readonly root: MachineRoot;
  /** The directories whose contents the first start creates. */
  readonly folders: readonly string[];
  /** Real files that the program may read or run, and that can change between runs. */
  readonly given: readonly string[];
  /** Any other data that determines the program's behaviour, including its root. It is serialized as JSON for the cache key. */
  readonly how: unknown;
  /** How long the program may take to become ready. */
  readonly readyWithin?: Nanos;
  /** The signal that asks it to stop, and how long it may then take. */
  readonly stopSignal?: number;
  readonly stopsWithin?: Nanos | null;
  /** Called before the program starts. */
  prepare?(machine: VirtualKernel, lan: Lan): void;
  /** Returns the program, or an error message if it cannot run. */
  program(machine: VirtualKernel): TracedProgram | string;
  /** Whether the result must not be cached, even though the program ended successfully. */
  isLost?(machine: VirtualKernel): boolean;
}

export interface KeptStart {
  /** The root that the program sees at all later starts. */
  readonly root: MachineRoot;
  /** Output of its first start. */
  readonly output: readonly OutputChunk[];
}

/**
 * Fills directories of an image with what a program's first start creates, such as a new database. This is slow, so it
 * is done once, deterministically, and cached. The program runs until it is ready and is then asked to stop, or it
 * exits successfully on its own. If it fails, the directories stay as in the image.
 */
export function afterFirstStart(first: FirstStart): KeptStart {
  const { root, folders, given, how, date, name, neighbours } = first;
  const versions = [...given, OWN_CODE].map((path) => {
    // Resolve symlinks, whose target may change.
    const real = existsSync(path) ? realpathSync(path) : path;
    return [tryLstat(real)?.ino, lastChange(real)];
  });
  const key = createHash('sha256')
    .update(JSON.stringify([folders, how, date, name, neighbours, versions, ...isolatedMachineKey()]))
    .digest('hex');
  const cacheDirectory = cachedDirectory(join(FALLBACK_CACHE, `${PREFIX}${key.slice(0, 16)}`), (into) =>
    runFirstStart(first, into),
  );
  touchAndEvict(cacheDirectory, PREFIX, MAX_CACHED_STARTS);
  const mounts = new Map(root.mounts.map((mount) => [mount.target, mount]));
  for (const [i, target] of folders.entries()) {
    const source = join(cacheDirectory, String(i));
    const owners = join(cacheDirectory, `${OWNERS}${i}`);
    if (existsSync(owners)) mounts.set(target, { target, source, owners, kind: 'disk', readOnly: false });
  }
  const output = join(cacheDirectory, OUTPUT);
  return {
    root: { ...root, mounts: [...mounts.values()] },
    output: existsSync(output) ? (JSON.parse(readFileSync(output, 'utf8')) as OutputChunk[]) : [],
  };
}

/** Calls `afterFirstStart` for a program that runs in a plain root directory, without an image configuration. `name` is the host's name. */
export function withFirstStart(
  name: string,
  root: MachineRoot,
  program: ProgramToRun,
  folders: readonly string[],
): MachineRoot {
  const { file, args, env } = program;
  const sources = root.mounts.flatMap(({ source }: RootMount) => source ?? []);
  const first: FirstStart = {
    name,
    root,
    folders,
    given: [root.folder, ...sources],
    how: [root, file, args, env],
    program: ({ files }) => programInRoot(program, files, root),
  };
  return afterFirstStart(first).root;
}

/** Returns the latest ctime of a file or directory tree. Unlike the mtime, it cannot be set back. */
function lastChange(path: string): number {
  const stats = tryLstat(path);
  if (stats === null) return 0;
  const childTimes = stats.isDirectory() ? namesIn(path).map((name) => lastChange(join(path, name))) : [];
  return childTimes.reduce((latest, time) => Math.max(latest, time), stats.ctimeMs);
}

/** Lists a directory. An unreadable directory counts as empty, since programs cannot read it either. */
function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

/** Performs the first start on a separate machine and, if it ends cleanly, stores its directories and output in `into`. */
function runFirstStart(first: FirstStart, into: string): void {
  const runFolder = newRunFolder();
  const { machine, sim, lan } = isolatedMachine(runFolder, first);
  try {
    first.prepare?.(machine, lan);
    const program = first.program(machine);
    const output: OutputChunk[] = [];
    if (typeof program === 'string' || !endsCleanly(program, machine, { sim, output }, first)) return;
    if (first.isLost?.(machine)) return;
    writeFileSync(join(into, OUTPUT), JSON.stringify(output));
    for (const [i, folder] of first.folders.entries()) copyOut(machine, folder, into, i);
    setFutureTimes(into);
  } finally {
    machine.close();
    removeRunFolder(runFolder);
  }
}

/** Runs a program until it is ready, and then stops it. Returns whether it ended cleanly, and wrote no assertion or event, which the cache would lose. */
function endsCleanly(
  { command, env, user, cwd, input, isFirst = false, ready }: TracedProgram,
  machine: VirtualKernel,
  {
    sim,
    output,
  }: { readonly sim: { readonly now: number; step(): boolean }; readonly output: OutputChunk[] },
  { readyWithin = READY_TIMEOUT, stopSignal = SIGTERM, stopsWithin }: FirstStart,
): boolean {
  const { files } = machine;
  let isReady = false;
  let hasWrittenLines = false;
  let code: number | null = null;
  const hasEnded = () => code !== null;
  const watch =
    typeof ready === 'function'
      ? new ReadinessWatch(ready, {
          machine,
          isGone: () => isReady || hasEnded(),
          onFailure() {},
          onReady() {
            isReady = true;
          },
        })
      : null;
  const job: Job = {
    name: command[0],
    isFirst,
    ...(input && { input: new InteractiveInput(input) }),
    onOutput: (stream, text) => void output.push([stream, text]),
    onLine() {
      hasWrittenLines = true;
    },
    onListening() {
      if (watch === null) isReady = true;
      else watch.onListening();
    },
    onEnd(exitCode) {
      code = exitCode;
    },
  };
  const runUntil = (end: number, isOver: () => boolean) => {
    while (!isOver() && sim.now < end && sim.step()) THREAD.signs[EVENTS]!++;
  };
  machine.run({ path: files.real(command[0]), args: command, env, user, folder: files.real(cwd) }, job);
  watch?.begin();
  runUntil(sim.now + readyWithin, () => isReady || hasEnded());
  if (hasEnded()) return code === 0 && !hasWrittenLines;
  if (!isReady) return false;
  runUntil(sim.now + SETTLE_TIME, hasEnded);
  job.process?.signals.receive(signalFrom(null, stopSignal));
  runUntil(sim.now + (stopsWithin ?? STOP_TIMEOUT), hasEnded);
  return (code === 0 || code === 128 + stopSignal) && !hasWrittenLines;
}

/** Copies a directory out of a machine, and records its file owners. */
function copyOut({ files }: VirtualKernel, folder: string, into: string, i: number): void {
  // Marking the directory as moved copies its contents up from the image into the machine's writable layer.
  files.change(folder, 'moved');
  const real = files.realTarget(folder);
  if (tryLstat(real) === null) return;
  copyFolder(real, join(into, String(i)));
  const lines: string[] = [];
  const recordOwners = (path: string) => {
    const stats = lstatSync(join(real, path));
    const { user, group, mode } = files.owners!.of(stats);
    lines.push(`${JSON.stringify([`/${path}`, user, group, mode])}\n`);
    if (stats.isDirectory())
      for (const name of readdirSync(join(real, path)).sort()) recordOwners(join(path, name));
  };
  recordOwners('');
  writeFileSync(join(into, `${OWNERS}${i}`), lines.join(''));
}
