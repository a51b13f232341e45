import { closeSync, readFileSync, readSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { PARENT_PIPE } from '../../worlds/hosts/worker-process/protocol.ts';
import { newRunFolder, removeRunFolder } from '../../worlds/traced/run-folder.ts';
import { checkedCall, systemCall } from '../../worlds/traced/trace/system-calls.ts';
import { exitNow, forkNode } from './fork.ts';

const O_CLOEXEC = 0o2000000;
const POLLIN = 1;

/** The descriptors through which a worker process receives from its parent: the IPC channel and the parent pipe. */
const TO_PARENT = [3, PARENT_PIPE];

/** The states that a copy reports to the worker process. */
const STATES = [
  'alive',
  'done',
  // The snapshot's files cannot be restored.
  'unusable',
  // An assertion has failed.
  'broken',
  // The run needs work that only the worker process can do.
  'abandoned',
  // The run has thrown an error.
  'failed',
] as const;
export type State = (typeof STATES)[number];

/** A report is a state and a process ID. */
const REPORT_BYTES = 5;

interface Pipe {
  readonly read: number;
  readonly write: number;
}

/**
 * Connects a worker process with its forks. Each snapshot waits on the pipe of its slot, and all forks share one pipe for
 * reports. The pipes carry only a few bytes, and payloads go through a file, so a dying fork cannot leave half a message.
 * Only one fork runs at a time.
 */
export class Channel {
  /** The ID of the worker process. */
  readonly owner = checkedCall('getpid');
  isInFork = false;
  private readonly directory = newRunFolder();
  private readonly slots: readonly Pipe[];
  private readonly reports = newPipe();

  constructor(slots: number) {
    this.slots = Array.from({ length: slots }, newPipe);
  }

  /** Forks like `forkNode`. The child closes the worker's ends of the pipes, so that it notices when the worker is gone. */
  fork(): number {
    const pid = forkNode(this.isInFork ? [] : TO_PARENT);
    if (pid !== 0 || this.isInFork) return pid;
    this.isInFork = true;
    for (const fd of [this.reports.read, ...this.slots.map(({ write }) => write)]) closeSync(fd);
    return 0;
  }

  put(data: unknown): void {
    writeFileSync(join(this.directory, 'message'), serialize(data));
  }

  take<Data>(): Data {
    return deserialize(readFileSync(join(this.directory, 'message')));
  }

  wake(slot: number): void {
    writeSync(this.slots[slot]!.write, Buffer.of(1));
  }

  /** Blocks until `wake` is called. Returns false if the worker process has closed the channel or is gone. */
  sleep(slot: number): boolean {
    while (!isReadable(this.slots[slot]!.read, -1));
    return readSync(this.slots[slot]!.read, Buffer.alloc(1)) === 1;
  }

  report(state: State): void {
    const report = Buffer.alloc(REPORT_BYTES, STATES.indexOf(state));
    report.writeInt32LE(checkedCall('getpid'), 1);
    writeSync(this.reports.write, report);
  }

  /** Ends a copy, and passes the reason to the worker process. */
  fail(error: unknown): never {
    try {
      this.put(
        `the process that continued from it failed: ${error instanceof Error ? error.message : error}`,
      );
      this.report('failed');
    } catch {
      // The worker process notices the exit.
    }
    return exitNow(1);
  }

  /** Blocks until the next report. Returns null after `timeout` ms, or when a signal arrives. */
  nextReport(timeout: number): { readonly state: State; readonly pid: number } | null {
    if (!isReadable(this.reports.read, timeout)) return null;
    const report = Buffer.alloc(REPORT_BYTES);
    readSync(this.reports.read, report);
    return { state: STATES[report[0]!]!, pid: report.readInt32LE(1) };
  }

  close(): void {
    for (const { read, write } of [this.reports, ...this.slots])
      for (const fd of [read, write]) closeSync(fd);
    removeRunFolder(this.directory);
  }
}

function newPipe(): Pipe {
  const ends = Buffer.allocUnsafeSlow(128);
  checkedCall('pipe2', ends, O_CLOEXEC);
  return { read: ends.readInt32LE(0), write: ends.readInt32LE(4) };
}

const pollEntry = Buffer.allocUnsafeSlow(128);

function isReadable(fd: number, timeout: number): boolean {
  pollEntry.writeInt32LE(fd, 0);
  pollEntry.writeInt32LE(POLLIN, 4);
  return systemCall('poll', pollEntry, 1, timeout) > 0;
}
