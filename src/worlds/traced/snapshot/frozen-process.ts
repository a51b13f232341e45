import { readlinkSync } from 'node:fs';
import { invariant } from '../../../core/faults/invariant.ts';
import { detailedRegionsOf } from '../../../core/runtime/regions.ts';
import type { LinuxProcess } from '../kernel/process.ts';
import { RLIMIT_CPU } from '../kernel/resource-limits.ts';
import { SIGKILL } from '../kernel/signals.ts';
import { gadgetIn } from '../trace/launch.ts';
import { kill, limitOf, ptrace } from '../trace/libc.ts';
import { checkedCall } from '../trace/system-calls.ts';
import { Tracee } from '../trace/tracee.ts';
import { type FileMapping, restoreFileMappings, saveFileMappings } from './file-mappings.ts';
import { Injector } from './injector.ts';
import { type OpenFile, openFilesOf, releaseLocks, takeLocks } from './open-files.ts';
import { disarm, SavedThread } from './saved-thread.ts';
import { type Mapping, type Pages, restorePages, savePages, specialMappingsOf } from './shared-memory.ts';

const PTRACE_DETACH = 17;
const SIGCHLD = 17;
const SIGSTOP = 19;
const PR_SET_PDEATHSIG = 1;
const PR_SET_PTRACER = 0x59616d61;
const CLONE_PARENT = 0x8000;
const CLONE_CHILD_CLEARTID = 0x200000;
/** CLONE_VM, CLONE_FS, CLONE_FILES, CLONE_SIGHAND, CLONE_THREAD and CLONE_SYSVSEM. */
const NEW_THREAD = 0x50f00;

/** The `VmFlags` that exclude a mapping from fork(2), with the `madvise` values that clear and set each. */
const FORK_ADVICE = [
  { flag: 'dc', clear: 11, set: 10 },
  { flag: 'wf', clear: 19, set: 18 },
] as const;

/** A traced process in a snapshot. Its memory is preserved in the template, a stopped single-threaded fork. */
export class FrozenProcess {
  readonly files: readonly OpenFile[];
  /** The mappings of the run's files. */
  readonly fileMappings: readonly FileMapping[];
  /** The PID of the template, or 0 before `createTemplate`. */
  template = 0;
  private readonly process: LinuxProcess;
  private readonly threads: readonly SavedThread[];
  private readonly mappings: readonly Mapping[];
  private readonly pages = new Map<Mapping, Pages>();
  private readonly directory: string;
  private readonly gadget: number;

  /** Reads the state of a process without changing it. Throws if it cannot be copied at this moment. `mayChange` tests whether runs can change a real path. */
  constructor(process: LinuxProcess, mayChange: (path: string) => boolean) {
    const { realId, threads, firstThread, released, isNew } = process;
    if (released !== null || isNew || [...threads][0] !== firstThread)
      throw new Error(`${process.name} is starting or exiting`);
    this.process = process;
    this.files = openFilesOf(realId);
    this.directory = readlinkSync(`/proc/${realId}/cwd`);
    if (this.directory.endsWith(' (deleted)') || this.files.some(({ path }) => /^\/proc\/\d/.test(path)))
      throw new Error(`${process.name} uses a path that its copy would not have`);
    // Linux would refuse writes to the executable for as long as the template exists (ETXTBSY).
    if (mayChange(readlinkSync(`/proc/${realId}/exe`)))
      throw new Error(`${process.name} runs a file that a run may overwrite`);
    this.threads = [...threads].map((thread) => new SavedThread(thread));
    const regions = detailedRegionsOf(realId);
    this.mappings = specialMappingsOf(regions);
    this.fileMappings = saveFileMappings(
      realId,
      regions.filter(({ name }) => mayChange(name)),
    );
    this.gadget = gadgetIn(realId);
  }

  /** Forks the template. The original cannot continue afterwards. `saved` lists the shared memory that other processes have already saved. */
  createTemplate(saved: Set<string>): void {
    const injectors = this.threads.map(({ thread }) => this.injector(thread.tracee.tid));
    for (const [i, thread] of this.threads.entries()) thread.finish(injectors[i]!);
    const leader = injectors[0]!;
    this.advise(leader, 'clear');
    for (const mapping of this.mappings) {
      if (mapping.anonymous === null || saved.has(mapping.anonymous)) continue;
      saved.add(mapping.anonymous);
      this.pages.set(mapping, savePages(leader, mapping));
    }
    for (const file of this.files) releaseLocks(leader, file);
    this.template = leader.clone(SIGCHLD).tid;
  }

  killOriginal(): void {
    this.process.watchCpu(false);
    kill(this.process.realId, SIGKILL);
    // The kernel reports the main thread's exit last.
    for (const { thread } of this.threads.toReversed()) new Tracee(thread.tracee.tid).waitForEnd();
  }

  /** Detaches from the template, once the worker process `owner` has adopted it. The template dies when `owner` exits. */
  releaseTemplate(owner: number): void {
    const template = this.injector(this.template);
    // Start a new session, so that job control in the user's terminal cannot continue the template.
    template.call('setsid');
    template.call('prctl', PR_SET_PDEATHSIG, SIGKILL);
    // With Yama, this lets the owner's descendants attach. Without Yama it fails, which is harmless.
    template.attempt('prctl', PR_SET_PTRACER, owner);
    detach(template);
  }

  /**
   * Replaces the original with a new copy of the template. `restoreFile` restores one of its descriptors.
   * `cores` is the CPU affinity of the tracer.
   */
  thaw(restoreFile: (copy: Injector, file: OpenFile) => void, cores: Buffer): void {
    const { size } = this.process.threads;
    invariant(size === this.threads.length, 'a snapshot restores every thread', this.threads.length, size);
    const template = this.injector(this.template);
    template.tracee.seize();
    checkedCall('sched_setaffinity', template.tid, cores.length, cores);
    const leader = template.clone(CLONE_PARENT | SIGCHLD);
    detach(template);
    // Reset the soft limit, which the kernel has raised with each SIGXCPU, because the copy's CPU time starts at zero.
    limitOf(leader.tid, RLIMIT_CPU, { soft: 1n, hard: limitOf(leader.tid, RLIMIT_CPU).hard });
    // With Yama, this lets the other copies take descriptors from this one.
    leader.attempt('prctl', PR_SET_PTRACER, leader.call('getppid'));
    restoreFileMappings(leader, this.fileMappings);
    this.advise(leader, 'set');
    for (const [mapping, pages] of this.pages) restorePages(leader, mapping, pages);
    leader.call('chdir', leader.page.put(Buffer.from(`${this.directory}\0`)));
    for (const file of this.files) restoreFile(leader, file);
    for (const file of this.files) takeLocks(leader, file);
    const copies = this.threads.map(({ thread: { clearChildTid } }, i) =>
      i === 0 ? leader : leader.clone(NEW_THREAD | (clearChildTid ? CLONE_CHILD_CLEARTID : 0), clearChildTid),
    );
    for (const [i, saved] of this.threads.entries()) {
      saved.restore(copies[i]!, this.threads[0]!);
      saved.thread.tracee.tid = copies[i]!.tid;
    }
    this.process.realId = leader.tid;
    this.process.watchCpu(true);
  }

  private advise(process: Injector, change: 'clear' | 'set'): void {
    for (const { start, length, flags } of this.mappings)
      for (const advice of FORK_ADVICE)
        if (flags.includes(advice.flag)) process.call('madvise', start, length, advice[change]);
  }

  private injector(tid: number): Injector {
    return new Injector(tid, this.gadget, this.process.page);
  }
}

/** Leaves a template stopped and untraced, so that another copy of Momus can attach to it. */
function detach({ tid }: Injector): void {
  disarm(tid);
  kill(tid, SIGSTOP);
  ptrace(PTRACE_DETACH, tid, 0, 0);
}
