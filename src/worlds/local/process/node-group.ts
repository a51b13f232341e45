import { mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Deadline } from '../../../core/watchdog/deadline.ts';
import { cgroupOf, type Lease, namespaceOf } from '../lease.ts';
import { describeProcess, processesInNetwork } from './process-table.ts';

/** All processes of a node, also those that its processes start. */
export interface NodeGroup {
  /** A command line that joins the group and becomes `command`; its pid is that of the command. */
  joining(command: readonly string[]): readonly string[];
  pids(): number[];
  /** Stops every process where it stands; resolves when all stand still, and rejects if some won't for long. */
  freeze(): Promise<void>;
  thaw(): Promise<void>;
  /** Ends every process at once (SIGKILL), frozen or not; resolves when none is left, and rejects if some won't go for long. */
  kill(): Promise<void>;
  /** Deletes the group, which must be empty. */
  remove(): void;
}

/** How often a change that takes a moment is looked for (ms). */
const LOOK_EVERY = 2;

/**
 * How long processes may take to stop or end, ms: one that waits for a disk in the kernel reacts to no signal until
 * then.
 */
const PATIENCE = 10_000;

/** The processes that are started as `name` on a node; where there are no control groups, all of that node. */
export function groupOf(lease: Lease, name: string, number: number): NodeGroup {
  const group = cgroupOf(lease);
  if (group !== null) return controlGroup(join(group, name));
  return networkGroup(`/run/netns/${namespaceOf(lease, number)}`);
}

/** A group that nothing leaves: a control group of version 2 (Linux 5.14, for `cgroup.kill`). */
export function controlGroup(path: string): NodeGroup {
  mkdirSync(path, { recursive: true });
  const file = (name: string) => join(path, name);
  const pids = () => readFileSync(file('cgroup.procs'), 'utf8').split('\n').filter(Boolean).map(Number);
  const state = async (line: string, what: string): Promise<void> => {
    const patience = new Deadline(PATIENCE);
    while (!readFileSync(file('cgroup.events'), 'utf8').includes(line)) {
      if (patience.isOver) throw defiance(what, pids());
      await sleep(LOOK_EVERY);
    }
  };
  return {
    joining: (command) => ['sh', '-c', 'echo $$ > "$0" && exec "$@"', file('cgroup.procs'), ...command],
    pids,
    async freeze() {
      writeFileSync(file('cgroup.freeze'), '1');
      await state('frozen 1', 'stand still');
    },
    async thaw() {
      writeFileSync(file('cgroup.freeze'), '0');
      await state('frozen 0', 'go on');
    },
    async kill() {
      writeFileSync(file('cgroup.kill'), '1');
      await state('populated 0', 'end');
      // A frozen group stays frozen, and would freeze processes that join it.
      writeFileSync(file('cgroup.freeze'), '0');
    },
    remove: () => rmdirSync(path),
  };
}

/**
 * A group by signals, where there are no control groups: all processes in the network namespace of the node, which only root leaves. New
 * processes are born between two looks, so it looks until there is nothing new.
 */
export function networkGroup(namespace: string): NodeGroup {
  const pids = () => processesInNetwork(namespace);
  const signal = (signals: NodeJS.Signals, to: readonly number[]) => {
    for (const pid of to) {
      try {
        process.kill(pid, signals);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
      }
    }
  };
  return {
    joining: (command) => command,
    pids,
    async freeze() {
      const frozen = new Set<number>();
      for (const patience = new Deadline(PATIENCE); ; ) {
        const more = pids().filter((pid) => !frozen.has(pid));
        if (more.length === 0) return;
        signal('SIGSTOP', more);
        for (const pid of more) frozen.add(pid);
        if (patience.isOver) throw defiance('stand still', more);
        await sleep(LOOK_EVERY);
      }
    },
    async thaw() {
      signal('SIGCONT', pids());
    },
    async kill() {
      const patience = new Deadline(PATIENCE);
      for (let left = pids(); left.length > 0; left = pids()) {
        if (patience.isOver) throw defiance('end', left);
        signal('SIGKILL', left);
        await sleep(LOOK_EVERY);
      }
    },
    remove() {},
  };
}

function defiance(what: string, pids: readonly number[]): Error {
  const who = pids.flatMap((pid) => describeProcess(pid) ?? []).join(', ');
  return new Error(`asked to ${what}, these processes have not for ${PATIENCE / 1e3} s: ${who}`);
}
