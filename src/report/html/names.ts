/** Assigns consecutive numbers to names, in order of first appearance. */
export class Names<T = string> {
  private readonly numbers = new Map<T, number>();

  constructor(names: Iterable<T> = []) {
    for (const name of names) this.number(name);
  }

  /** The number of a name, assigned now if the name is new. */
  number(name: T): number {
    let number = this.numbers.get(name);
    if (number === undefined) {
      number = this.numbers.size;
      this.numbers.set(name, number);
    }
    return number;
  }

  /** The number of a name, or -1 if it is unknown. */
  find(name: T): number {
    return this.numbers.get(name) ?? -1;
  }

  get all(): T[] {
    return [...this.numbers.keys()];
  }
}
