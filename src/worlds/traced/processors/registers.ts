/** Words of 8 bytes that the registers of any processor have room in. */
const WORDS = 35;
const HALF = 2 ** 32;

/** The registers of a stopped thread, each by its place among the words that the kernel gives. */
export class Registers {
  readonly bytes = Buffer.allocUnsafeSlow(8 * WORDS).fill(0);
  private readonly halves = new Uint32Array(this.bytes.buffer);
  private readonly signed = new Int32Array(this.bytes.buffer);

  /** As an address or a size: exact up to 2^53, which no process reaches. */
  get(register: number): number {
    return this.halves[2 * register]! + this.halves[2 * register + 1]! * HALF;
  }

  /** As an `int`: file descriptors, flags, process numbers. */
  int(register: number): number {
    return this.signed[2 * register]!;
  }

  /** As a `long`. */
  long(register: number): number {
    return this.halves[2 * register]! + this.signed[2 * register + 1]! * HALF;
  }

  set(register: number, value: number): void {
    this.halves[2 * register] = value;
    this.halves[2 * register + 1] = Math.floor(value / HALF);
  }

  /** With all 64 bits, given as two numbers. */
  setHalves(register: number, low: number, high: number): void {
    this.halves[2 * register] = low;
    this.halves[2 * register + 1] = high;
  }

  copy({ bytes }: Registers): this {
    this.bytes.set(bytes);
    return this;
  }
}
