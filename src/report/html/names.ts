/** Names, numbered in the order in which they first come up. */
export class Names<T = string> {
  private readonly numbers = new Map<T, number>();

  constructor(names: Iterable<T> = []) {
    for (const name of names) this.number(name);
  }

  /** Its number, which it gets if it has none. */
  number(name: T): number {
    let number = this.numbers.get(name);
    if (number === undefined) {
      number = this.numbers.size;
      this.numbers.set(name, number);
    }
    return number;
  }

  /** Its number, or -1 if it never came up. */
  find(name: T): number {
    return this.numbers.get(name) ?? -1;
  }

  get all(): T[] {
    return [...this.numbers.keys()];
  }
}
