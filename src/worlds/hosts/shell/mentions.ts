import { readFileSync } from 'node:fs';

/** Checks whether source files mention an environment variable, by name or by a prefix such as `'SHOP_'`. */
export class Mentions {
  private readonly words = new Map<string, ReadonlySet<string>>();

  has(file: string, name: string): boolean {
    if (!this.words.has(file)) this.words.set(file, wordsIn(file));
    const words = this.words.get(file)!;
    return (
      words.has(name) || [...name.matchAll(/_/g)].some(({ index }) => words.has(name.slice(0, index + 1)))
    );
  }
}

function wordsIn(file: string): Set<string> {
  try {
    return new Set(readFileSync(file, 'utf8').match(/\b[A-Za-z]\w*/g));
  } catch {
    // The file exists only on a simulated host.
    return new Set();
  }
}
