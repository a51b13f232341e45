import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { lstatSync, lutimesSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { EVENTS, THREAD } from '../../core/determinism/thread-state.ts';
import { visibleCpu } from '../../core/runtime/cpu-model.ts';
import { MINUTE } from '../../core/world/nanos.ts';
import { randomOf } from '../../core/world/random.ts';
import { SEMANTICS } from '../../core/world/semantics.ts';
import { DEFAULT_START_DATE } from '../node/machine/host.ts';
import { createLan } from '../node/machine/lan-in.ts';
import { cachedDirectory, FALLBACK_CACHE } from '../servers/cached-directory.ts';
import { Simulation } from '../sim/simulation.ts';
import type { Lan } from '../sim/sockets/lan.ts';
import { placePooledCopy } from './disk/copy-pool.ts';
import type { MachineRoot } from './kernel/files/machine-root.ts';
import { VirtualKernel } from './kernel/machine.ts';
import { newRunFolder, removeRunFolder } from './run-folder.ts';
import { requireOriginalProcess } from './snapshot/copy.ts';
import type { Command } from './trace/launch.ts';

/** A machine of a run that receives a cached directory. */
export type SetupTarget = Pick<VirtualKernel, 'files'>;

/**
 * Gives a machine the directory that a setup command creates, such as a database's initial files. The command is slow, so it runs once per program
 * version, deterministically on an isolated machine, and the result is cached. `needs` lists other programs whose versions affect the result.
 * Throws an `Error` with the command's output if it fails.
 */
export function placeSetupDirectory(
  folder: string,
  command: Omit<Command, 'folder'>,
  { files }: SetupTarget,
  needs: readonly string[] = [],
): void {
  requireOriginalProcess();
  const versions = [command.path, ...needs].map((file) => {
    const { size, mtimeMs } = statSync(file);
    return [file, size, mtimeMs];
  });
  const { path, args, env } = command;
  const name = createHash('sha256')
    .update(JSON.stringify([folder, path, args, env, versions, ...isolatedMachineKey()]))
    .digest('hex');
  const cached = cachedDirectory(join(FALLBACK_CACHE, `made-${name.slice(0, 16)}`), (into) =>
    runSetup(folder, command, into),
  );
  const target = files.real(folder);
  mkdirSync(dirname(target), { recursive: true });
  files.atEnd.push(placePooledCopy(join(cached, 'made'), target));
}

export interface AloneOptions {
  readonly root?: MachineRoot;
  /** The start date, in ms since 1970. */
  readonly date?: number;
  /** The machine's name, and the names of all machines in its network. The other machines stay idle, and only affect its address. */
  readonly name?: string;
  readonly neighbours?: readonly string[];
}

/** The part of a cache key that identifies the behaviour of `isolatedMachine`. All releases share the cache. */
export function isolatedMachineKey(): readonly unknown[] {
  return [visibleCpu(), SEMANTICS];
}

/** Creates a deterministic machine in its own simulation. `folder` is the real directory for its files. */
export function isolatedMachine(
  folder: string,
  { root, date = DEFAULT_START_DATE, name = 'alone', neighbours = [name] }: AloneOptions = {},
): { readonly machine: VirtualKernel; readonly sim: Simulation; readonly lan: Lan } {
  const sim = new Simulation({ random: randomOf(1) });
  const lan = createLan(sim);
  const networks = new Map(
    neighbours.map((neighbour) => [neighbour, lan.join(neighbour, sim.join(neighbour))]),
  );
  const machine = new VirtualKernel(sim, {
    name,
    network: networks.get(name)!,
    folder,
    root,
    // Seed by name, so that services that generate their own IDs, such as Redis cluster nodes, get different IDs.
    random: sim.random.fork(name),
    date,
    restart() {},
    // The cache cannot store extended attributes.
    refusesXattrs: true,
  });
  // Creating a database is one long burst of work. The caller limits its virtual time instead.
  machine.runState.removeCallBudget();
  return { machine, sim, lan };
}

/** The maximum virtual time of a setup command. */
const TIMEOUT = 10 * MINUTE;

function runSetup(folder: string, command: Omit<Command, 'folder'>, into: string): void {
  const runDirectory = newRunFolder();
  const { machine, sim } = isolatedMachine(runDirectory);
  let output = '';
  let exitCode: number | undefined;
  const { HOME = '/node', TMPDIR = HOME } = command.env;
  for (const directory of [dirname(folder), HOME, TMPDIR])
    mkdirSync(machine.files.real(directory), { recursive: true });
  machine.run(
    { ...command, folder: machine.files.real('/node') },
    {
      name: command.args[0]!,
      onOutput(_, text) {
        output += text;
      },
      onEnd(code) {
        exitCode = code;
      },
    },
  );
  while (exitCode === undefined && sim.now < TIMEOUT && sim.step()) THREAD.signs[EVENTS]!++;
  const result = machine.files.real(folder);
  machine.close();
  const outcome = exitCode === undefined ? 'did not end' : `ended with code ${exitCode}`;
  if (exitCode !== 0) throw new Error(`${command.args.join(' ')} ${outcome}:\n${output}`);
  copyFolder(result, join(into, 'made'));
  setFutureTimes(into);
  removeRunFolder(runDirectory);
}

const FUTURE = new Date('2200-01-01');

/** Gives all files in a tree a future timestamp. Machines then report the run's start date for them, and /tmp cleaners leave them alone. */
export function setFutureTimes(folder: string): void {
  for (const path of readdirSync(folder).map((name) => join(folder, name))) {
    if (lstatSync(path).isDirectory()) setFutureTimes(path);
    lutimesSync(path, FUTURE, FUTURE);
  }
}

/** Copies a directory with `cp`, using reflinks where the file system supports them. */
export function copyFolder(from: string, to: string): void {
  const { status, stderr } = spawnSync('cp', ['-R', '--preserve=mode,links', '--reflink=auto', from, to], {
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(`cp ${from} ${to}: ${stderr}`);
}
