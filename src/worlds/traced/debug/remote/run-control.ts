import { readFileSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import type { Region } from '../../../../core/runtime/regions.ts';
import { regionAt } from '../../../../core/runtime/regions.ts';
import { RIP } from '../../processors/x86-64/layout.ts';
import { SHARED_PAGE_ADDRESS } from '../../trace/shared-page-layout.ts';
import { SIGTRAP, type Stop, type Tracee, type TraceeControl } from '../../trace/tracee.ts';
import type { AddressSpace } from '../address-space.ts';
import { isStub } from '../debugger-registers.ts';
import { type Watchpoint, Watchpoints } from './watchpoints.ts';

const INT3 = Uint8Array.of(0xcc);
/** The `si_code` of the SIGTRAP of an `int3`, and of a hardware watchpoint. */
const [SI_KERNEL, TRAP_HWBKPT] = [0x80, 4];
const [JMP_32, JMP_BYTES] = [0xe9, 5];

export type Reason = 'breakpoint' | 'step' | Watchpoint;

export interface RunListener {
  /** Called before a thread runs. The listener may stop here for its own reasons. */
  onResume(tracee: Tracee): void;
  /** Called at a stop, and returns when the debugger resumes the process. */
  onStop(tracee: Tracee, reason: Reason): void;
  /** Called if the process has executed another program. */
  onExec(): void;
}

/**
 * Breakpoints, watchpoints and single steps that the virtual kernel does not notice. They happen within `Tracee.run` and `Tracee.step`, so they take
 * no virtual time and switch no threads. Breakpoints are in memory only while a thread runs, so forked children do not inherit them.
 */
export class RunControl implements TraceeControl {
  readonly breakpoints = new Set<number>();
  readonly watchpoints = new Watchpoints();
  private readonly memory: AddressSpace;
  private readonly listener: RunListener;
  /** The pending single step: `tracee` stops once it has left the address `from`. */
  private stepping: { readonly tracee: Tracee; readonly from: number; readonly reason: Reason } | null = null;
  /** If set, the debugger expects stops of this thread only. Other threads still run, because holding them would change the run. */
  private onlyThread: Tracee | null = null;
  /** The address at which each thread last stopped, until it moves on. A breakpoint there is not hit again. */
  private readonly lastStopAt = new WeakMap<Tracee, number>();
  private regions: readonly Region[] | null = null;

  constructor(memory: AddressSpace, listener: RunListener) {
    this.memory = memory;
    this.listener = listener;
  }

  /** Sets how the process continues after a stop. */
  resume(stepped: Tracee | null, onlyThread: Tracee | null): void {
    this.stepping = stepped && { tracee: stepped, from: counterOf(stepped), reason: 'step' };
    this.onlyThread = onlyThread;
  }

  /**
   * Whether a breakpoint can be set at an address. It must be mapped, and not inside a jump to a fast-path stub, which `int3` would
   * corrupt.
   */
  canBreakAt(address: number): boolean {
    for (let jump = address - JMP_BYTES + 1; jump < address; jump++) {
      const code = this.memory.read(jump, JMP_BYTES);
      if (code.length < JMP_BYTES || code[0] !== JMP_32 || this.isInStub(jump)) continue;
      if (this.isInStub(jump + JMP_BYTES + code.readInt32LE(1))) return false;
    }
    return this.memory.read(address, 1).length === 1;
  }

  run(tracee: Tracee, signal: number): Stop {
    return outside(() => {
      this.begin(tracee);
      for (let next = signal; ; next = 0) {
        const stop = tracee.control === null ? tracee.runDirectly(next) : this.advance(tracee, next);
        if (stop !== null) return stop;
      }
    });
  }

  step(tracee: Tracee): Stop | null {
    return outside(() => {
      this.begin(tracee);
      if (tracee.control !== null) this.checkBreakpoint(tracee);
      return tracee.control === null ? tracee.stepDirectly() : this.stepOnce(tracee);
    });
  }

  private begin(tracee: Tracee): void {
    this.regions = null;
    // After an execve(2), the open /proc/PID/mem still refers to the old address space, so the read fails.
    if (this.memory.read(SHARED_PAGE_ADDRESS, 1).length === 0) this.listener.onExec();
    else this.listener.onResume(tracee);
  }

  /** Runs to the next stop. Returns null if the debugger caused the stop and has handled it. */
  private advance(tracee: Tracee, signal: number): Stop | null {
    const at = counterOf(tracee);
    if (this.lastStopAt.get(tracee) !== at) this.lastStopAt.delete(tracee);
    const traps = new Set(this.mayStop(tracee) ? this.breakpoints : []);
    const isStepping = this.stepping?.tracee === tracee;
    // A step that made a system call or got a signal ends when the thread returns from the kernel or the handler.
    if (isStepping && (signal !== 0 || this.hasStepped(tracee))) traps.add(at);
    else if (signal === 0 && (isStepping || (traps.has(at) && this.lastStopAt.has(tracee)))) {
      const length = flagsLeakLength(this.memory.read(at, 2));
      if (length === 0) return this.stepOnce(tracee);
      traps.add(at + length).delete(at);
    }
    const stop = this.runWith(traps, tracee, signal);
    if (stop !== 'signal' || tracee.signal !== SIGTRAP) return stop;
    const code = tracee.signalCode;
    if (code === SI_KERNEL && traps.has(counterOf(tracee) - INT3.length)) {
      tracee.change().set(RIP, counterOf(tracee) - INT3.length);
      // The thread has left its previous stop, even if a loop has brought it back to the same address.
      if (signal === 0) this.lastStopAt.delete(tracee);
      if (this.hasStepped(tracee)) this.stop(tracee, this.stepping!.reason);
      else this.checkBreakpoint(tracee);
    } else if (code === TRAP_HWBKPT) this.afterInstruction(tracee);
    else return stop;
    return null;
  }

  private runWith(traps: ReadonlySet<number>, tracee: Tracee, signal: number): Stop {
    const { memory } = this;
    const saved = [...traps].map((address) => ({ address, byte: memory.read(address, 1) }));
    const mapped = saved.filter(({ byte }) => byte.length === 1);
    for (const { address } of mapped) memory.write(address, INT3);
    this.watchpoints.load(tracee);
    let stop = tracee.runDirectly(signal);
    // A CPU-time interruption can be reported before the SIGTRAP of a trap that has already happened, so continue to that signal.
    while (stop === 'stop' && isTrapPending(tracee)) stop = tracee.runDirectly(0);
    // Restore only the bytes that still hold `int3`, because the thread may have unmapped the code.
    for (const { address, byte } of mapped)
      if (memory.read(address, 1)[0] === INT3[0]) memory.write(address, byte);
    this.regions = null;
    return stop;
  }

  private stepOnce(tracee: Tracee): Stop | null {
    this.watchpoints.load(tracee);
    const stop = tracee.stepDirectly();
    if (stop !== null) return stop;
    if (this.lastStopAt.get(tracee) !== counterOf(tracee)) this.lastStopAt.delete(tracee);
    this.afterInstruction(tracee);
    return null;
  }

  private afterInstruction(tracee: Tracee): void {
    const hit = this.watchpoints.takeHit(tracee);
    if (hit !== undefined && this.mayStop(tracee)) this.stepping = { tracee, from: -1, reason: hit };
    if (this.stepping?.tracee === tracee && !this.isInStub(counterOf(tracee)))
      this.stop(tracee, this.stepping.reason);
  }

  /** Stops if the thread is at a breakpoint. */
  private checkBreakpoint(tracee: Tracee): void {
    const at = counterOf(tracee);
    if (this.breakpoints.has(at) && this.lastStopAt.get(tracee) !== at && this.mayStop(tracee))
      this.stop(tracee, 'breakpoint');
  }

  private stop(tracee: Tracee, reason: Reason): void {
    this.lastStopAt.set(tracee, counterOf(tracee));
    this.listener.onStop(tracee, reason);
  }

  /** Whether the thread has completed its step. A stub of the fast path counts as one instruction. */
  private hasStepped(tracee: Tracee): boolean {
    const at = counterOf(tracee);
    return this.stepping?.tracee === tracee && this.stepping.from !== at && !this.isInStub(at);
  }

  private mayStop(tracee: Tracee): boolean {
    return (this.onlyThread ?? tracee) === tracee;
  }

  private isInStub(address: number): boolean {
    this.regions ??= this.memory.regions();
    const region = regionAt(this.regions, address);
    return region !== undefined && isStub(region);
  }
}

function counterOf(tracee: Tracee): number {
  return tracee.readRegisters().get(RIP);
}

/**
 * Returns the length of a `syscall` or `pushf`, and 0 for other instructions. Single-stepping these two would reveal the trap flag
 * to the program.
 */
function flagsLeakLength(code: Buffer): number {
  if (code[0] === 0x0f && code[1] === 0x05) return 2;
  return code[0] === 0x9c ? 1 : 0;
}

function isTrapPending({ tid }: Tracee): boolean {
  const [, pending] = /^SigPnd:\s*(\w+)/m.exec(readFileSync(`/proc/${tid}/status`, 'latin1'))!;
  return ((BigInt(`0x${pending}`) >> BigInt(SIGTRAP - 1)) & 1n) === 1n;
}
