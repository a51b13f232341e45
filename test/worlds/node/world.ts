import { isAbsolute, join } from 'node:path';
import { trueClock } from '../../../src/core/faults/clock.ts';
import { type DiskPolicy, HEALTHY_DISK } from '../../../src/core/faults/disk.ts';
import type { Nanos } from '../../../src/core/world/nanos.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { type RandomStream, randomOf, type Seed } from '../../../src/core/world/random.ts';
import { FileSystem } from '../../../src/worlds/node/files/file-system.ts';
import { HostFolder } from '../../../src/worlds/node/files/host-folder.ts';
import { layOut } from '../../../src/worlds/node/files/layout.ts';
import type { Kernel } from '../../../src/worlds/node/machine/kernel.ts';
import { socketFiles } from '../../../src/worlds/node/machine/socket-files.ts';
import type { NodeFlags, ProgramText } from '../../../src/worlds/node/process/node-command.ts';
import { Process } from '../../../src/worlds/node/process/process.ts';
import type { Alarm } from '../../../src/worlds/sim/event-queue.ts';
import { CALL, EventQueue } from '../../../src/worlds/sim/event-queue.ts';
import { Network } from '../../../src/worlds/sim/network.ts';
import { singleStreamSource } from '../../../src/worlds/sim/random-source.ts';
import { Lan } from '../../../src/worlds/sim/sockets/lan.ts';
import type { NetworkContext } from '../../../src/worlds/sim/sockets/network-context.ts';
import { project } from './project.ts';

/** How a program of a test went. */
export interface Ran {
  stdout: string;
  stderr: string;
  /** Exit code; null: it still ran when time was up. */
  code: number | null;
  /** Virtual time of its end. */
  endedAt: Nanos | null;
  /** Those of its machine. */
  files: FileSystem;
}

export interface RunOptions {
  readonly seed?: Seed;
  /** Virtual time that may pass. */
  readonly time?: Nanos;
  /** Where files stand that are not absolute, and the programs' working folder. */
  readonly cwd?: string;
  /** What they see of the real disk; default: that folder. */
  readonly folders?: readonly HostFolder[];
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** What stands before the program's name on the command line of `node`. */
  readonly flags?: NodeFlags;
  /** A program that has no file. */
  readonly text?: ProgramText | undefined;
  /** What the machines' disks do. */
  readonly disk?: Partial<DiskPolicy>;
  /** They are killed when they have made so many system calls for files and begin another. */
  readonly killAfter?: number;
}

/** Runs the first of these files, texts by their paths, as a program on a machine of its own. */
export function runFiles(files: Readonly<Record<string, string>>, options: RunOptions = {}): Ran {
  const [main] = Object.keys(files);
  return runPrograms({ machine: main! }, { cwd: project(files), ...options }).machine;
}

/** Starts these programs, files by the names of their machines, and lets virtual time pass until all have ended or time is up. */
export function runPrograms<Name extends string>(
  programs: Readonly<Record<Name, string>>,
  options: RunOptions = {},
): Record<Name, Ran> {
  const { seed = 1, time = 60 * SECOND, killAfter = Number.POSITIVE_INFINITY, disk = {} } = options;
  const { cwd = '/', folders, args = [], env = {}, flags, text } = options;
  const queue = new EventQueue();
  const random = randomOf(seed);
  const internet = internetOn(queue);
  const lan = lanOn(internet, random, Object.keys(programs));
  const running: Process[] = [];
  const next = () => {
    if (!queue.pop() || queue.time > time) return false;
    internet.now = queue.time;
    (queue.payload as Alarm).wake?.();
    return true;
  };
  const all = Object.entries<string>(programs).map(([name, program], i): [string, Ran] => {
    const files = filesOn(
      internet,
      random.fork(`disk/${name}`),
      folders ?? (cwd === '/' ? [] : [new HostFolder(cwd)]),
    );
    files.policy = { ...HEALTHY_DISK, ...disk };
    const ran: Ran = { stdout: '', stderr: '', code: null, endedAt: null, files };
    const network = lan.join(name, i);
    network.unix.files = socketFiles(files);
    let calls = 0;
    const kernel: Kernel = {
      name,
      network,
      files,
      fileCalls: { base: 20_000, tail: 30_000 },
      get now() {
        return internet.now;
      },
      clock: trueClock(1e15),
      date: 1.7e12 - 1e9,
      random: random.fork(name),
      at: internet.at,
      signal(pid, signal) {
        if (pid !== process.pid || !process.alive) return false;
        if (signal !== 0) process.receive(signal);
        return true;
      },
      survivals: new Map(),
      turns: { events: 0, needsHost: false, needsMainLoop: false },
      upcoming: Number.POSITIVE_INFINITY,
      step() {},
      isOver: false,
      stepWithin: next,
      spawn() {
        throw new Error('these machines start no children');
      },
      called() {
        if (++calls > killAfter) process.kill();
      },
    };
    const file = isAbsolute(program) ? program : join(cwd, program);
    const process: Process = new Process(
      kernel,
      100 + i,
      { file, args, env, flags, cwd, text },
      {
        onOutput(stream, text) {
          ran[stream] += text;
        },
        onLoaded() {},
        onListening() {},
        onExit({ code }) {
          ran.code = code;
          ran.endedAt = internet.now;
        },
      },
    );
    running.push(process);
    process.start();
    return [name, ran];
  });
  while (running.some(({ alive }) => alive) && next());
  for (const process of running) process.kill();
  return Object.fromEntries(all) as Record<Name, Ran>;
}

function lanOn(
  time: Pick<NetworkContext, 'now' | 'at'>,
  random: RandomStream,
  names: readonly string[],
): Lan {
  const network = new Network(names, singleStreamSource(random.fork('network')));
  return new Lan({
    get now() {
      return time.now;
    },
    at: time.at,
    random,
    network,
  });
}

/** Virtual time that tests let pass. */
function internetOn(queue: EventQueue): {
  now: Nanos;
  at(time: Nanos, wake: () => void): Alarm;
} {
  const internet = {
    now: 0,
    at(time: Nanos, wake: () => void): Alarm {
      const alarm = { wake };
      queue.push(Math.max(time, internet.now), CALL, 0, 0, alarm);
      return alarm;
    },
  };
  return internet;
}

/** The files of a machine, with this folder of the real disk in them. */
function filesOn(
  time: { readonly now: Nanos },
  random: RandomStream,
  folders: readonly HostFolder[],
): FileSystem {
  const files = new FileSystem({
    random,
    now: () => time.now,
    wallClock: () => 1.7e12 + time.now / 1e6,
  });
  layOut(files);
  for (const folder of folders) files.mount(folder);
  return files;
}
