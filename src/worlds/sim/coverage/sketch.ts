import { mix, nameHash } from '../../../core/coverage/feature-hash.ts';
import { RandomStream } from '../../../core/world/random.ts';

/** A sketch holds at most `MAX_NUMBERS` numbers, and searches nested objects down to `MAX_DEPTH`. */
const MAX_NUMBERS = 24;
const MAX_DEPTH = 4;

/** Larger numbers are assumed to be timestamps, which always differ, and are ignored. */
const MAX_VALUE = 1_000_000;

/** Matches strings that look like a role or a phase, as opposed to a value or an ID. */
const WORD = /^[a-z-]{1,16}$/;

/**
 * A generic summary of an actor's state: its small integers and collection sizes, and its short strings and booleans. The integers (terms, log
 * lengths, ballots) matter only relative to another node's. For example, terms 3 and 5 give the same comparison as terms 7 and 8.
 */
export class Sketch {
  private readonly paths = new Int32Array(MAX_NUMBERS);
  private readonly numbers = new Int32Array(MAX_NUMBERS);
  private count = 0;
  /** A hash of the state's booleans and of its strings that match `WORD`. */
  words = 0;

  /** Summarizes a program's state, skipping `context`, which belongs to the simulator. */
  take(program: object | undefined, context: unknown): void {
    this.count = 0;
    this.words = 0;
    if (program !== undefined) this.walk(program, context, 1, 0);
  }

  /** Returns a hash of both sketches' `words` and of how each number compares (<, = or >) with the same field in the other sketch. */
  comparedWith(other: Sketch): number {
    let hash = mix(this.words, other.words);
    for (let i = 0; i < this.count; i++) {
      if (i >= other.count || this.paths[i] !== other.paths[i]) return mix(hash, 4);
      const [mine, theirs] = [this.numbers[i]!, other.numbers[i]!];
      hash = mix(hash, mine < theirs ? 1 : mine > theirs ? 2 : 3);
    }
    return hash;
  }

  private walk(object: object, context: unknown, path: number, depth: number): void {
    if (object === context || object instanceof RandomStream) return;
    if (object instanceof Map || object instanceof Set) {
      this.addNumber(path, object.size);
      return;
    }
    if (Array.isArray(object)) {
      this.addNumber(path, object.length);
      const last: unknown = object.at(-1);
      if (typeof last === 'object' && last !== null && depth < MAX_DEPTH)
        this.walk(last, context, mix(path, 1), depth + 1);
      return;
    }
    for (const field in object) {
      const value = (object as Readonly<Record<string, unknown>>)[field];
      const fieldPath = mix(path, nameHash(field));
      if (typeof value === 'number') this.addNumber(fieldPath, value);
      else if (typeof value === 'boolean') this.words = mix(this.words, mix(fieldPath, Number(value)));
      else if (typeof value === 'string') this.addWord(fieldPath, value);
      else if (typeof value === 'object' && value !== null && depth < MAX_DEPTH)
        this.walk(value, context, fieldPath, depth + 1);
    }
  }

  private addNumber(path: number, value: number): void {
    if (this.count === MAX_NUMBERS || !Number.isInteger(value) || value > MAX_VALUE || value < -MAX_VALUE)
      return;
    this.paths[this.count] = path;
    this.numbers[this.count++] = value;
  }

  private addWord(path: number, text: string): void {
    if (WORD.test(text)) this.words = mix(this.words, mix(path, nameHash(text)));
  }
}
