import { readlinkSync } from 'node:fs';
import { outside } from '../../../core/determinism/thread-state.ts';
import { ProcessMemory } from '../../local/clock/process-memory.ts';
import { PAGE_BYTES } from '../debug/address-space.ts';
import { startedAs } from '../kernel/program-names.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import type { CodeMapping } from '../trace/instructions.ts';
import type { Tracee, TrapHandler } from '../trace/tracee.ts';
import { type MeasuredProgram, pageOf } from './measured-program.ts';
import { interpretedBy } from './scope.ts';
import { currentSession, type Loader, type Session } from './session.ts';

const { bytes: BREAKPOINT, code: TRAP_CODE, advance } = PROCESSOR.instructions.breakpoint;

/** A mapping of a measured program. An address minus `shift` is a position in its file. */
interface Region {
  readonly start: number;
  readonly end: number;
  readonly shift: number;
  readonly program: MeasuredProgram;
}

/**
 * The coverage breakpoints in one address space. Each is removed at its first hit, without the knowledge of the virtual kernel, so the
 * run stays the same.
 */
export class Breakpoints implements TrapHandler {
  private readonly session: Session;
  private readonly loader: Loader;
  private regions: readonly Region[] = [];
  /** The bytes at probes that Momus has patched for other purposes, by address. */
  private patched = new Map<number, Uint8Array>();

  private constructor(session: Session, loader: Loader) {
    this.session = session;
    this.loader = loader;
  }

  /** Returns null unless the run measures coverage, and the process has just executed a compiled program. */
  static afterExec(pid: number, root: () => Loader['root']): Breakpoints | null {
    const session = currentSession();
    if (session === undefined) return null;
    const executable = readlinkSync(`/proc/${pid}/exe`);
    const language = interpretedBy(executable);
    if (language) session.append({ unmeasured: { name: language, reason: 'interpreter' } });
    if (language !== undefined) return null;
    return new Breakpoints(session, { name: startedAs(pid).program, executable, root: root() });
  }

  fork(): Breakpoints {
    const copy = new Breakpoints(this.session, this.loader);
    copy.regions = this.regions;
    copy.patched = new Map(this.patched);
    return copy;
  }

  /** Sets the breakpoints of a new mapping. All other patches must follow. */
  onMapped({ path, address, length, offset, isShared }: CodeMapping, memory: ProcessMemory): void {
    const [end, shift] = [address + length, address - offset];
    this.regions = this.regions.filter((region) => region.end <= address || region.start >= end);
    for (const at of this.patched.keys()) if (at >= address && at < end) this.patched.delete(at);
    const program = isShared ? null : this.session.programOf(path, this.loader);
    if (program === null) return;
    this.regions = [...this.regions, { start: address, end, shift, program }];
    this.session.catchUp();
    for (const [position, bytes] of program.patchesIn(offset, offset + length))
      memory.write(position + shift, bytes);
  }

  /** Keeps the breakpoints of code that Momus has just overwritten. */
  onPatched(address: number, bytes: Uint8Array, memory: ProcessMemory): void {
    const region = this.regionAt(address);
    if (region === undefined) return;
    const { program, shift } = region;
    const { start, end } = program.probesIn(address - shift, address - shift + bytes.length);
    for (let probe = start; probe < end; probe++) {
      const at = program.positionOf(probe) + shift - address;
      this.patched.set(address + at, bytes.slice(at, at + BREAKPOINT.length));
      // Only the start of the patch is sure to be an instruction.
      if (at === 0 && program.isNeeded(probe)) memory.write(address, BREAKPOINT);
    }
  }

  originalAt(address: number): Uint8Array | undefined {
    const region = this.regionAt(address);
    if (region === undefined) return undefined;
    const { start, end } = region.program.probesIn(address - region.shift, address - region.shift + 1);
    return start === end ? undefined : (this.patched.get(address) ?? region.program.originalOf(start));
  }

  onTrap(tracee: Tracee): boolean {
    const { counter } = PROCESSOR.registers;
    const address = tracee.readRegisters().get(counter) - advance;
    const original = this.originalAt(address);
    // The program may have a breakpoint instruction of its own.
    if (
      original === undefined ||
      tracee.signalCode !== TRAP_CODE ||
      Buffer.compare(original, BREAKPOINT) === 0
    )
      return false;
    outside(() => {
      const region = this.regionAt(address)!;
      const { program, shift } = region;
      const counters = program.hit(program.probesIn(address - shift, address - shift + 1).start);
      const memory = new ProcessMemory(tracee.tid, null);
      if (counters.length > 0) {
        this.session.record(program, counters);
        memory.write(address, original);
      } else this.clearPage(region, pageOf(address), memory);
      memory.close();
    });
    tracee.change().set(counter, address);
    return true;
  }

  /** Removes all breakpoints of a page whose code has run elsewhere, since this process is likely to run it too. */
  private clearPage({ program, shift }: Region, page: number, memory: ProcessMemory): void {
    const bytes = memory.read({ address: page, length: PAGE_BYTES })!;
    const { start, end } = program.probesIn(page - shift, page - shift + PAGE_BYTES);
    for (let probe = start; probe < end; probe++) {
      if (program.isNeeded(probe)) continue;
      const address = program.positionOf(probe) + shift;
      bytes.set(this.patched.get(address) ?? program.originalOf(probe), address - page);
    }
    memory.write(page, bytes);
  }

  private regionAt(address: number): Region | undefined {
    return this.regions.find(({ start, end }) => address >= start && address < end);
  }
}
