import { ptrace } from '../../trace/libc.ts';
import type { Tracee } from '../../trace/tracee.ts';

const [PTRACE_PEEKUSER, PTRACE_POKEUSER] = [3, 6];
/** The offset of a debug register in `struct user` (sys/user.h). */
const offsetOf = (register: number) => 848 + 8 * register;
const [STATUS, CONTROL] = [6, 7];
const SLOTS = 4;

/** The encodings of conditions and lengths in DR7 (Intel SDM, volume 3, "Debug Control Register"). */
const CONDITIONS = { watch: 1, awatch: 3 } as const;
const LENGTHS: Readonly<Record<number, number>> = { 1: 0, 2: 1, 4: 3, 8: 2 };

/** A watched range: for writes (`watch`), or for reads and writes (`awatch`). */
export interface Watchpoint {
  readonly kind: keyof typeof CONDITIONS;
  readonly address: number;
  readonly length: number;
}

/** The hardware watchpoints of a process, in the debug registers of each of its threads. */
export class Watchpoints {
  /** One aligned range of at most 8 bytes per debug register. `owner` identifies the watchpoint that the range belongs to. */
  private slots: readonly (Watchpoint & { readonly owner: string })[] = [];
  private readonly loaded = new WeakMap<Tracee, object>();

  /** Returns false if too few debug registers are free, or if the kernel rejects the range for `tracee`. */
  add(watchpoint: Watchpoint, tracee: Tracee): boolean {
    const before = this.slots;
    const slots = [...before];
    const end = watchpoint.address + watchpoint.length;
    for (let address = watchpoint.address; address < end; address += slots.at(-1)!.length) {
      if (slots.length === SLOTS) return false;
      const length = [8, 4, 2].find((size) => address % size === 0 && address + size <= end) ?? 1;
      slots.push({ kind: watchpoint.kind, address, length, owner: JSON.stringify(watchpoint) });
    }
    this.slots = slots;
    if (this.load(tracee)) return true;
    this.slots = before;
    return false;
  }

  remove(watchpoint: Watchpoint): void {
    this.slots = this.slots.filter(({ owner }) => owner !== JSON.stringify(watchpoint));
  }

  clear(): void {
    this.slots = [];
  }

  /** Updates a thread's debug registers. Returns whether the kernel accepted them. */
  load(tracee: Tracee): boolean {
    const { slots } = this;
    if (this.loaded.get(tracee) === slots) return true;
    this.loaded.set(tracee, slots);
    const set = (register: number, value: number) =>
      Number(ptrace(PTRACE_POKEUSER, tracee.tid, offsetOf(register), value)) === 0;
    const control = slots.reduce(
      (sum, { kind, length }, i) => sum + 4 ** i + (CONDITIONS[kind] + 4 * LENGTHS[length]!) * 16 ** (4 + i),
      0,
    );
    return set(CONTROL, 0) && slots.every(({ address }, i) => set(i, address)) && set(CONTROL, control);
  }

  /** After a SIGTRAP, returns the watchpoint that the last instruction triggered. */
  takeHit({ tid }: Tracee): Watchpoint | undefined {
    if (this.slots.length === 0) return undefined;
    const status = Number(ptrace(PTRACE_PEEKUSER, tid, offsetOf(STATUS), 0));
    const hit = this.slots.find((_, i) => (status & (1 << i)) !== 0);
    if (hit !== undefined) ptrace(PTRACE_POKEUSER, tid, offsetOf(STATUS), 0);
    return hit;
  }
}
