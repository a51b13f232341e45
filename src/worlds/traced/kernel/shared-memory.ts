import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';
import { removeFile } from '../../../core/runtime/remove.ts';
import type { Identity } from './users/credentials.ts';

/** Bit in the mode of a segment: it is removed once no process has it attached. */
const SHM_DEST = 0o1000;

const PAGE_SIZE = 4096;

/** A piece of System V's shared memory (shmget(2)): a file that processes map. */
export interface SharedSegment {
  /** The key by which other processes find it; 0: they can't. */
  readonly key: number;
  readonly path: string;
  readonly size: number;
  /** Its permissions, as for files. */
  mode: number;
  readonly creator: Identity;
  /** The last process that attached or detached it; 0: none. */
  lastUser: number;
  /** Seconds since 1970; 0: never. */
  readonly times: { attached: bigint; detached: bigint; changed: bigint };
}

/** The segments that a process has attached, by their addresses there. */
export type Attachments = Map<number, SharedSegment>;

/** The shared memory of a machine. It outlives processes, until somebody removes it or the power fails. */
export class SharedSegments {
  private readonly segments = new Map<number, SharedSegment>();
  private readonly folder: string;
  private readonly processes: () => Iterable<{ readonly attached: Attachments }>;
  private last = 0;

  constructor(folder: string, processes: () => Iterable<{ readonly attached: Attachments }>) {
    this.folder = folder;
    this.processes = processes;
  }

  /** By their numbers. */
  get all(): ReadonlyMap<number, SharedSegment> {
    return this.segments;
  }

  /** As /proc/sysvipc/shm shows them. */
  get table(): string {
    const head =
      '       key      shmid perms                  size  cpid  lpid nattch   uid   gid  cuid  cgid      atime      dtime      ctime                   rss                  swap\n';
    const lines = [...this.segments].map(([id, segment]) => {
      const { key, mode, size, creator, lastUser, times } = segment;
      const columns = [key, id, mode.toString(8), size, creator.id, lastUser, this.uses(segment)];
      const owners = [creator.user, creator.group, creator.user, creator.group];
      return [...columns, ...owners, times.attached, times.detached, times.changed, size, 0].join(' ');
    });
    return head + lines.map((line) => `${line}\n`).join('');
  }

  make(about: Omit<SharedSegment, 'path' | 'lastUser'>): number {
    const id = this.last++;
    const path = join(this.folder, String(id));
    outside(() => {
      mkdirSync(this.folder, { recursive: true });
      writeFileSync(path, '');
      truncateSync(path, Math.ceil(about.size / PAGE_SIZE) * PAGE_SIZE);
    });
    this.segments.set(id, { ...about, path, lastUser: 0 });
    return id;
  }

  /** The number of the segment with this key. */
  find(key: number): number | undefined {
    return [...this.segments].find(([, one]) => one.key === key && (one.mode & SHM_DEST) === 0)?.[0];
  }

  /** How often processes have it attached. */
  uses(segment: SharedSegment): number {
    let uses = 0;
    for (const { attached } of this.processes())
      for (const one of attached.values()) if (one === segment) uses++;
    return uses;
  }

  remove(segment: SharedSegment): void {
    segment.mode |= SHM_DEST;
    this.forgetUnused();
  }

  /** Removes the segments that are marked for that and that no process has attached any more. */
  forgetUnused(): void {
    for (const [id, segment] of this.segments)
      if ((segment.mode & SHM_DEST) !== 0 && this.uses(segment) === 0) this.forget(id, segment);
  }

  /** Removes all segments, as a power loss does. */
  clear(): void {
    for (const [id, segment] of this.segments) this.forget(id, segment);
  }

  private forget(id: number, { path }: SharedSegment): void {
    this.segments.delete(id);
    outside(() => removeFile(path));
  }
}
