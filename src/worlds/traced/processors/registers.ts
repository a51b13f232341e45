/** Enough 8-byte words for the registers of every supported architecture. */
const WORDS = 35;
const HALF = 2 ** 32;

/** The registers of a stopped thread, indexed by their word offset in the kernel's register set. */
export class Registers {
  readonly bytes = Buffer.allocUnsafeSlow(8 * WORDS).fill(0);
  private readonly halves = new Uint32Array(this.bytes.buffer);
  private readonly signed = new Int32Array(this.bytes.buffer);

  /** Reads a register as an unsigned number. Exact up to 2^53, which exceeds any address. */
  get(register: number): number {
    return this.halves[2 * register]! + this.halves[2 * register + 1]! * HALF;
  }

  /** Reads a register as an `int`. */
  int(register: number): number {
    return this.signed[2 * register]!;
  }

  /** Reads a register as a `long`. */
  long(register: number): number {
    return this.halves[2 * register]! + this.signed[2 * register + 1]! * HALF;
  }

  set(register: number, value: number): void {
    this.halves[2 * register] = value;
    this.halves[2 * register + 1] = Math.floor(value / HALF);
  }

  /** Sets all 64 bits exactly, from two 32-bit halves. */
  setHalves(register: number, low: number, high: number): void {
    this.halves[2 * register] = low;
    this.halves[2 * register + 1] = high;
  }

  copy({ bytes }: Registers): this {
    this.bytes.set(bytes);
    return this;
  }
}
