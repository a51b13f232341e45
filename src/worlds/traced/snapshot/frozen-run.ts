import { closeSync, existsSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { currentSession } from '../coverage/session.ts';
import { forgetOpenStates } from '../disk/open-state.ts';
import { O_PATH } from '../kernel/files/open-flags.ts';
import { pinToCore } from '../trace/core.ts';
import { checkedCall } from '../trace/system-calls.ts';
import { FrozenProcess } from './frozen-process.ts';
import { type Injector, SCRATCH_BYTES } from './injector.ts';
import {
  DELETED,
  hasSavedPath,
  type OpenFile,
  openFilesOf,
  reopen,
  reopenHere,
  reshare,
  rewind,
  sharedAmong,
} from './open-files.ts';
import { SavedContent } from './saved-content.ts';
import { SavedFiles } from './saved-files.ts';
import type { TracedRun } from './traced-run.ts';

/** The size of a CPU affinity mask. */
const CORES_BYTES = 128;

/** The files of each run's latest snapshot. */
const LATEST_FILES = new WeakMap<TracedRun, SavedFiles>();

/** The state of a run that lies outside the Node.js process: its traced processes and its files. */
export class FrozenRun {
  private readonly run: TracedRun;
  private readonly processes: readonly FrozenProcess[];
  private readonly shared: ReadonlyMap<OpenFile, OpenFile>;
  /** The files of the run that Momus itself has open. */
  private readonly momusFiles: readonly OpenFile[];
  private readonly files: SavedFiles;
  /** Unlinked files that are still open or mapped, each with a descriptor of this process. */
  private readonly removed: { readonly fd: number; readonly content: SavedContent }[] = [];

  /** Reads the state of a run. Throws if it cannot be restored; the run then continues unchanged. */
  constructor(run: TracedRun) {
    const { kernels, folder } = run;
    this.run = run;
    const originals = kernels.flatMap(({ processes }) => [...processes.values()]);
    if (new Set(originals.map(({ table }) => table)).size < originals.length)
      throw new Error('processes share their descriptors');
    this.processes = originals.map((process) => new FrozenProcess(process, (path) => this.contains(path)));
    const open = this.processes.flatMap(({ files }) => files);
    this.shared = sharedAmong(open);
    forgetOpenStates();
    // An O_PATH descriptor of Momus only keeps an inode from being reused.
    this.momusFiles = openFilesOf(checkedCall('getpid')).filter(
      ({ path, flags }) => this.contains(path) && (flags & O_PATH) === 0,
    );
    const pinned = new Set(kernels.flatMap(({ disk }) => [...disk.pinned]));
    for (const { disk } of kernels) disk.pinned = pinned;
    const roots = kernels.map(({ files }) => files.folder);
    this.files = new SavedFiles(roots, join(folder, '.attic'), pinned, LATEST_FILES.get(run));
    LATEST_FILES.set(run, this.files);
    try {
      for (const { pid, fd, isRemoved } of [...open, ...this.momusFiles])
        if (isRemoved) this.saveRemoved(`/proc/${pid}/fd/${fd}`);
      // An unlinked file that is only mapped can still change, if an earlier snapshot gives it back its name.
      const regions = this.processes.flatMap(({ fileMappings }) => fileMappings.map(({ region }) => region));
      const unlinked = regions.filter(({ name }) => name.endsWith(DELETED));
      for (const path of new Set(unlinked.map(({ inode }) => this.files.linkTo(inode))))
        if (existsSync(path)) this.saveRemoved(path);
    } catch (error) {
      this.closeRemoved();
      throw error;
    }
  }

  /** The PIDs of the templates. */
  get templates(): number[] {
    return this.processes.map(({ template }) => template).filter((pid) => pid !== 0);
  }

  /** Replaces the traced processes by templates, which the worker process `owner` adopts. The run can continue only after `thaw`. */
  freeze(owner: number): void {
    const { run, processes } = this;
    run.keepsFolder = true;
    // Skip the cleanup that would return pooled directory copies (`copy-pool.ts`).
    for (const { files } of run.kernels) files.atEnd.length = 0;
    this.preservingPages(() => {
      const saved = new Set<string>();
      for (const process of processes) process.createTemplate(saved);
      for (const process of processes) process.killOriginal();
      for (const process of processes) process.releaseTemplate(owner);
    });
    run.unpinCpu();
  }

  /** Undoes the changes that other runs have made to the files. Throws if that is impossible. */
  restoreFiles(): void {
    // Only directories outside the simulated disks may get new inodes, because a disk's journal identifies directories by inode.
    this.files.restore((path) => !this.run.kernels.some(({ disk }) => disk.holds(path)));
    for (const { fd, content } of this.removed) content.restore(`/proc/self/fd/${fd}`);
  }

  /** Creates new traced processes from the templates. */
  thaw(): void {
    const { run } = this;
    this.closeRemoved();
    for (const file of this.momusFiles) reopenHere(file);
    run.unpinCpu = pinToCore();
    const cores = Buffer.allocUnsafeSlow(CORES_BYTES).fill(0);
    checkedCall('sched_getaffinity', 0, cores.length, cores);
    const reopenedIn = new Map<OpenFile, number>();
    const restoreFile = (copy: Injector, file: OpenFile) => {
      const first = this.shared.get(file);
      // Files of the real machine, such as libraries, need not be reopened, because they are never renamed or written.
      const isIntact = first
        ? hasSavedPath(copy, file)
        : !this.contains(file.path) && file.locks.length === 0;
      if (isIntact) return rewind(copy, file);
      if (first && first !== file) return reshare(copy, file, { pid: reopenedIn.get(first)!, fd: first.fd });
      reopen(copy, file);
      reopenedIn.set(file, copy.tid);
    };
    this.preservingPages(() => {
      for (const process of this.processes) process.thaw(restoreFile, cores);
    });
    currentSession()?.catchUp();
    for (const kernel of run.kernels) {
      kernel.renumber();
      kernel.files.recreated(this.files.recreatedIn(kernel.files.folder));
    }
  }

  private contains(path: string): boolean {
    return path.startsWith(`${this.run.folder}/`);
  }

  private saveRemoved(path: string): void {
    const content = new SavedContent(path);
    this.removed.push({ fd: openSync(path, 'r'), content });
  }

  private closeRemoved(): void {
    for (const { fd } of this.removed.splice(0)) closeSync(fd);
  }

  /** Runs `inject`, and then restores the shared pages. Injected calls pass their arguments through these pages, which programs can see. */
  private preservingPages(inject: () => void): void {
    const before = this.run.kernels.map(({ page }) => [page, Buffer.from(page.get(SCRATCH_BYTES))] as const);
    inject();
    for (const [page, bytes] of before) page.put(bytes);
  }
}
