import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';
import { removeFile } from '../../../core/runtime/remove.ts';
import type { Identity } from './users/credentials.ts';

/** Mode bit that marks a segment for removal after its last detach. */
const SHM_DEST = 0o1000;

const PAGE_SIZE = 4096;

/** A System V shared memory segment (shmget(2)), backed by a real file that processes map. */
export interface SharedSegment {
  /** The lookup key, or 0 (IPC_PRIVATE). */
  readonly key: number;
  readonly path: string;
  readonly size: number;
  /** Permission bits, and SHM_DEST. */
  mode: number;
  readonly creator: Identity;
  /** PID of the last process that attached or detached the segment, or 0. */
  lastUser: number;
  /** In seconds since 1970, or 0 for never. */
  readonly times: { attached: bigint; detached: bigint; changed: bigint };
}

/** The segments that a process has attached, by address. */
export type Attachments = Map<number, SharedSegment>;

/** The shared memory segments of a machine. A segment outlives its processes until it is removed or the power fails. */
export class SharedSegments {
  private readonly segments = new Map<number, SharedSegment>();
  private readonly folder: string;
  private readonly processes: () => Iterable<{ readonly attached: Attachments }>;
  private nextId = 0;

  constructor(folder: string, processes: () => Iterable<{ readonly attached: Attachments }>) {
    this.folder = folder;
    this.processes = processes;
  }

  /** All segments, by ID. */
  get all(): ReadonlyMap<number, SharedSegment> {
    return this.segments;
  }

  /** The content of /proc/sysvipc/shm. */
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

  make(attributes: Omit<SharedSegment, 'path' | 'lastUser'>): number {
    const id = this.nextId++;
    const path = join(this.folder, String(id));
    outside(() => {
      mkdirSync(this.folder, { recursive: true });
      writeFileSync(path, '');
      truncateSync(path, Math.ceil(attributes.size / PAGE_SIZE) * PAGE_SIZE);
    });
    this.segments.set(id, { ...attributes, path, lastUser: 0 });
    return id;
  }

  /** Returns the ID of the segment with this key. */
  find(key: number): number | undefined {
    return [...this.segments].find(([, other]) => other.key === key && (other.mode & SHM_DEST) === 0)?.[0];
  }

  /** The number of attachments of a segment. */
  uses(segment: SharedSegment): number {
    let uses = 0;
    for (const { attached } of this.processes())
      for (const other of attached.values()) if (other === segment) uses++;
    return uses;
  }

  remove(segment: SharedSegment): void {
    segment.mode |= SHM_DEST;
    this.forgetUnused();
  }

  /** Removes the segments that are marked with SHM_DEST and are no longer attached. */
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
