import { createHash } from 'node:crypto';
import { existsSync, lstatSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EVENTS, THREAD } from '../../../../core/determinism/thread-state.ts';
import { type Nanos, SECOND } from '../../../../core/world/nanos.ts';
import type { ProgramToRun } from '../../../node/process/program.ts';
import { keptFolder, OWN_CACHE, useKept } from '../../../servers/kept-folder.ts';
import type { Lan } from '../../../sim/sockets/lan.ts';
import { AskedInput } from '../../../traced/descriptors/asked-input.ts';
import { lookAt } from '../../../traced/disk/look-at.ts';
import type { MachineRoot, RootMount } from '../../../traced/kernel/files/machine-root.ts';
import type { Job } from '../../../traced/kernel/job.ts';
import type { VirtualKernel } from '../../../traced/kernel/machine.ts';
import { signalFrom } from '../../../traced/kernel/signals.ts';
import { type AloneOptions, copyFolder, dateLate, machineAlone } from '../../../traced/made-folder.ts';
import { ReadinessWatch } from '../../../traced/readiness-watch.ts';
import { newRunFolder, removeRunFolder } from '../../../traced/run-folder.ts';
import type { Printed, TracedProgram } from '../../../traced/traced-host.ts';
import { programInRoot } from './program-in-root.ts';

/** Virtual time that a program has until it listens, then to settle, and to end when it is asked to. */
const LISTENS_WITHIN = 120 * SECOND;
const SETTLES = SECOND;
const ENDS_WITHIN = 60 * SECOND;

const SIGTERM = 15;

/** Names in the folder of a kept start: those of its folders are numbers. The lists of owners are written last: without them a program made nothing that could be kept. */
const OWNERS = 'owners';
const OUTPUT = 'output';

/** Beginning of the names of kept starts, and how many are kept. */
const PREFIX = 'start-';
const MAX_KEPT = 16;

/** The code of Momus, as it is packed or in its sources: another build may run programs otherwise. */
const OWN_CODE = ['../../../../packed/', '../../../../']
  .map((path) => fileURLToPath(new URL(path, import.meta.url)))
  .find(existsSync)!;

/** The first start of a program, on a machine that is alone. */
export interface FirstStart extends Omit<AloneOptions, 'root'> {
  readonly root: MachineRoot;
  /** Folders there in which the program finds what its first start makes. */
  readonly folders: readonly string[];
  /** Files of the real disk that it may read or run, and that may change. */
  readonly given: readonly string[];
  /** All else that decides what it does, the root included, as JSON data. */
  readonly how: unknown;
  /** How long the program may take to become ready. */
  readonly readyWithin?: Nanos;
  /** The signal that asks it to stop, and how long it may then take. */
  readonly stopSignal?: number;
  readonly stopsWithin?: Nanos | null;
  /** Called before it starts. */
  prepare?(machine: VirtualKernel, lan: Lan): void;
  /** A text says why it can't run. */
  program(machine: VirtualKernel): TracedProgram | string;
  /** Whether nothing is to be kept, though the program has ended well. */
  isLost?(machine: VirtualKernel): boolean;
}

export interface KeptStart {
  /** The root as the program finds it at all later starts. */
  readonly root: MachineRoot;
  /** Output of its first start. */
  readonly output: readonly Printed[];
}

/**
 * Gives folders of an image the content that the first start of a program makes there, such as a new database. That takes long, so it is done once, always in the same way: the program runs until
 * others could count on it, and is asked to end, or ends by itself without an error. Else the folders stay as they are in the image.
 */
export function afterFirstStart(first: FirstStart): KeptStart {
  const { root, folders, given, how, date, name, neighbours } = first;
  const versions = [...given, OWN_CODE].map((path) => {
    // It may be a link, behind which the file changes.
    const real = existsSync(path) ? realpathSync(path) : path;
    return [lookAt(real)?.ino, lastChange(real)];
  });
  const key = createHash('sha256')
    .update(JSON.stringify([folders, how, date, name, neighbours, versions]))
    .digest('hex');
  const kept = keptFolder(join(OWN_CACHE, `${PREFIX}${key.slice(0, 16)}`), (into) => make(first, into));
  useKept(kept, PREFIX, MAX_KEPT);
  const mounts = new Map(root.mounts.map((mount) => [mount.target, mount]));
  for (const [i, target] of folders.entries()) {
    const source = join(kept, String(i));
    const owners = join(kept, `${OWNERS}${i}`);
    if (existsSync(owners)) mounts.set(target, { target, source, owners, kind: 'disk', readOnly: false });
  }
  const output = join(kept, OUTPUT);
  return {
    root: { ...root, mounts: [...mounts.values()] },
    output: existsSync(output) ? (JSON.parse(readFileSync(output, 'utf8')) as Printed[]) : [],
  };
}

/** Does so for a program of an image that says nothing of its programs. `name`: that of its host. */
export function withFirstStart(
  name: string,
  root: MachineRoot,
  program: ProgramToRun,
  folders: readonly string[],
): MachineRoot {
  const { file, args, env } = program;
  const sources = root.mounts.flatMap(({ source }: RootMount) => source ?? []);
  return afterFirstStart({
    ...{ name, root, folders, given: [root.folder, ...sources], how: [root, file, args, env] },
    program: ({ files }) => programInRoot(program, files, root),
  }).root;
}

/** When a file, or anything in a folder, was changed last. Other than the time of its content, nobody can set that back. */
function lastChange(path: string): number {
  const about = lookAt(path);
  if (about === null) return 0;
  const inside = about.isDirectory() ? namesIn(path).map((name) => lastChange(join(path, name))) : [];
  return inside.reduce((latest, time) => Math.max(latest, time), about.ctimeMs);
}

/** Nothing of a folder that only its owner may read: programs see nothing of it, either. */
function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

function make(first: FirstStart, into: string): void {
  const place = newRunFolder();
  const { machine, sim, lan } = machineAlone(place, first);
  try {
    first.prepare?.(machine, lan);
    const program = first.program(machine);
    const output: Printed[] = [];
    if (typeof program === 'string' || !endsWell(program, machine, { sim, output }, first)) return;
    if (first.isLost?.(machine)) return;
    writeFileSync(join(into, OUTPUT), JSON.stringify(output));
    for (const [i, folder] of first.folders.entries()) keep(machine, folder, into, i);
    dateLate(into);
  } finally {
    machine.close();
    removeRunFolder(place);
  }
}

/** Runs a program until others could count on it, and then to its end. */
function endsWell(
  { command, env, user, cwd, input, isFirst = false, ready }: TracedProgram,
  machine: VirtualKernel,
  { sim, output }: { readonly sim: { readonly now: number; step(): boolean }; readonly output: Printed[] },
  { readyWithin = LISTENS_WITHIN, stopSignal = SIGTERM, stopsWithin }: FirstStart,
): boolean {
  const { files } = machine;
  let isReady = false;
  let code: number | null = null;
  const hasEnded = () => code !== null;
  const watch =
    typeof ready === 'function'
      ? new ReadinessWatch(ready, {
          ...{ machine, isGone: () => isReady || hasEnded(), onFailure() {} },
          onReady() {
            isReady = true;
          },
        })
      : null;
  const job: Job = {
    ...{ name: command[0], isFirst },
    ...(input && { input: new AskedInput(input) }),
    onOutput: (stream, text) => void output.push([stream, text]),
    onListening() {
      if (watch === null) isReady = true;
      else watch.onListening();
    },
    onEnd(how) {
      code = how;
    },
  };
  const passUntil = (end: number, isOver: () => boolean) => {
    while (!isOver() && sim.now < end && sim.step()) THREAD.signs[EVENTS]!++;
  };
  machine.run({ path: files.real(command[0]), args: command, env, user, folder: files.real(cwd) }, job);
  watch?.begin();
  passUntil(sim.now + readyWithin, () => isReady || hasEnded());
  if (hasEnded()) return code === 0;
  if (!isReady) return false;
  passUntil(sim.now + SETTLES, hasEnded);
  job.process?.signals.receive(signalFrom(null, stopSignal));
  passUntil(sim.now + (stopsWithin ?? ENDS_WITHIN), hasEnded);
  return code === 0 || code === 128 + stopSignal;
}

/** Copies a folder of a machine, and lists its owners. */
function keep({ files }: VirtualKernel, folder: string, into: string, i: number): void {
  // All that is in it becomes the machine's own.
  files.change(folder, 'moved');
  const real = files.realTarget(folder);
  if (lookAt(real) === null) return;
  copyFolder(real, join(into, String(i)));
  const lines: string[] = [];
  const note = (path: string) => {
    const about = lstatSync(join(real, path));
    const { user, group, mode } = files.owners!.of(about);
    lines.push(`${JSON.stringify([`/${path}`, user, group, mode])}\n`);
    if (about.isDirectory()) for (const name of readdirSync(join(real, path)).sort()) note(join(path, name));
  };
  note('');
  writeFileSync(join(into, `${OWNERS}${i}`), lines.join(''));
}
