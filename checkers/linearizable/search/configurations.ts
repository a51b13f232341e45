import { countOnes } from '../../structures/bits.ts';
import { BOUNDARY, type Layout, STATE } from './layout.ts';

const NO_ENTRY = -1;
/** Replaces the state of a dominated configuration. */
const DEAD = -1;
const MIN_CAPACITY = 16;

/** How one configuration compares with another. */
const DIFFERENT = 0;
const WORSE = 1;
const SAME = 2;
const BETTER = 3;

/**
 * A hash set of search configurations (see `Layout`) that drops dominated configurations.
 *
 * A dominates B if both have the same state and the same linearized mandatory operations, and B is no better in any
 * other respect (a later overwrite, more observers satisfied, fewer operations used up). Every continuation of B is
 * then also possible from A. For example, if A and B differ only in that A has already satisfied an open read, B is
 * dropped.
 */
export class ConfigurationSet {
  /** Number of rows, dead ones included. */
  rows = 0;
  /** Number of configurations. */
  size = 0;
  /** Number of comparisons between configurations so far. */
  compared = 0;
  words: Int32Array;
  private readonly stride: number;
  private readonly observers: number;
  private readonly used: number;
  private readonly additive: boolean;
  private links: Int32Array;
  private heads: Int32Array;
  private mask = MIN_CAPACITY - 1;

  constructor({ stride, observers, used, additive }: Layout) {
    this.stride = stride;
    this.observers = observers;
    this.used = used;
    this.additive = additive;
    this.words = new Int32Array(MIN_CAPACITY * stride);
    this.links = new Int32Array(MIN_CAPACITY);
    this.heads = new Int32Array(MIN_CAPACITY).fill(NO_ENTRY);
  }

  get bytes(): number {
    return this.words.byteLength + this.links.byteLength + this.heads.byteLength;
  }

  clear(): void {
    this.rows = 0;
    this.size = 0;
    this.mask = MIN_CAPACITY - 1;
    this.heads.fill(NO_ENTRY, 0, MIN_CAPACITY);
  }

  /** The distinct states, in ascending order. */
  states(): number[] {
    const states = new Set<number>();
    for (let row = 0; row < this.rows; row++) {
      if (this.isAlive(row)) states.add(this.words[row * this.stride + STATE]!);
    }
    return [...states].sort((a, b) => a - b);
  }

  isAlive(row: number): boolean {
    return this.words[row * this.stride + STATE] !== DEAD;
  }

  /** Adds a configuration and returns its row, or -1 if it is dominated. */
  add(config: Int32Array): number {
    const at = this.hash(config, 0) & this.mask;
    if (this.dominated(config, at)) return -1;
    if (this.rows === this.links.length) this.grow();
    const row = this.rows++;
    this.size++;
    this.words.set(config, row * this.stride);
    const slot = this.rows > this.mask ? this.rehash(config) : at;
    this.links[row] = this.heads[slot]!;
    this.heads[slot] = row;
    return row;
  }

  /** Whether a row in bucket `at` dominates `config`. Removes the rows that `config` dominates. */
  private dominated(config: Int32Array, at: number): boolean {
    const { words, links, stride } = this;
    let previous = NO_ENTRY;
    for (let row = this.heads[at]!; row !== NO_ENTRY; row = links[row]!) {
      const base = row * stride;
      this.compared++;
      const order = this.compare(config, base);
      if (order >= SAME) {
        // Move to front: a row that dominates one configuration often dominates the next.
        if (previous !== NO_ENTRY) {
          links[previous] = links[row]!;
          links[row] = this.heads[at]!;
          this.heads[at] = row;
        }
        return true;
      }
      if (order === WORSE) {
        words[base + STATE] = DEAD;
        this.size--;
        if (previous === NO_ENTRY) this.heads[at] = links[row]!;
        else links[previous] = links[row]!;
        continue;
      }
      previous = row;
    }
    return false;
  }

  /** How the row at `base` compares with `config`. */
  private compare(config: Int32Array, base: number): number {
    const { words, stride, observers, used } = this;
    if (words[base + STATE] !== config[STATE]) return DIFFERENT;
    for (let w = BOUNDARY + 1; w < observers; w++) if (words[base + w] !== config[w]) return DIFFERENT;
    let order = SAME;
    const later = words[base + BOUNDARY]! - config[BOUNDARY]!;
    if (later !== 0) order = later > 0 ? BETTER : WORSE;
    const compared = this.additive ? used : stride;
    for (let w = observers; w < compared; w++) {
      const a = words[base + w]!;
      const b = config[w]!;
      if (a === b) continue;
      const isSuperset = (a & b) === b;
      if (!isSuperset && (a & b) !== a) return DIFFERENT;
      // A configuration is better if it has satisfied more observers, and worse if it has used up more operations.
      const better = isSuperset === w < used;
      if (order === SAME) order = better ? BETTER : WORSE;
      else if ((order === BETTER) !== better) return DIFFERENT;
    }
    if (!this.additive) return order;
    const unusedOrder = this.compareUnused(config, base);
    return order === SAME ? unusedOrder : unusedOrder === SAME || unusedOrder === order ? order : DIFFERENT;
  }

  /**
   * Compares the unused optional operations of an additive model. Both configurations have the same state and
   * mandatory operations, so the operations that only A has left have the same sum as the operations that only B has
   * left. If B has only one such operation, A can simulate it, so A dominates B. For example, add(1) and add(2) can
   * replace add(3).
   */
  private compareUnused(config: Int32Array, base: number): number {
    let onlyOfRow = 0;
    let onlyOfConfig = 0;
    for (let w = this.used; w < this.stride; w++) {
      const a = this.words[base + w]!;
      const b = config[w]!;
      onlyOfRow += countOnes(b & ~a);
      onlyOfConfig += countOnes(a & ~b);
    }
    if (onlyOfRow === 0 && onlyOfConfig === 0) return SAME;
    if (onlyOfConfig < 2) return BETTER;
    return onlyOfRow < 2 ? WORSE : DIFFERENT;
  }

  /** Hashes the words that must be equal for one configuration to dominate another. */
  private hash(words: Int32Array, base: number): number {
    let h = Math.imul(words[base + STATE]! + 1, 0x9e3779b1);
    for (let w = BOUNDARY + 1; w < this.observers; w++) {
      h = Math.imul(h ^ words[base + w]!, 0x85ebca6b);
      h ^= h >>> 15;
    }
    return h ^ (h >>> 13);
  }

  private grow(): void {
    const words = new Int32Array(this.words.length * 2);
    words.set(this.words);
    this.words = words;
    const links = new Int32Array(this.links.length * 2);
    links.set(this.links);
    this.links = links;
  }

  /** Doubles the number of buckets. Returns the bucket of the last row, which is not linked yet. */
  private rehash(config: Int32Array): number {
    const size = (this.mask + 1) * 2;
    if (this.heads.length < size) this.heads = new Int32Array(size);
    this.heads.fill(NO_ENTRY, 0, size);
    this.mask = size - 1;
    for (let row = 0; row < this.rows - 1; row++) {
      if (!this.isAlive(row)) continue;
      const at = this.hash(this.words, row * this.stride) & this.mask;
      this.links[row] = this.heads[at]!;
      this.heads[at] = row;
    }
    return this.hash(config, 0) & this.mask;
  }
}
