/** A growing list outside the heap. With millions of numbers, an array and its outgrown copies take several times the memory. */
export class Uint32List {
  length = 0;
  private store = new Uint32Array(1_024);

  get values(): Uint32Array {
    return this.store.subarray(0, this.length);
  }

  push(value: number): void {
    if (this.length === this.store.length)
      this.store = new Uint32Array(this.store.buffer.transfer(2 * this.store.byteLength));
    this.store[this.length++] = value;
  }
}
