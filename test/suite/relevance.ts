// Estimates which tests exercise a file. Imports alone cannot tell: most slow tests run a command, which imports nearly all of Momus.
import { readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { ROOT, sourceFiles } from '../source-files.ts';
import { mirroringTests } from './mirrors.ts';
import type { TestFile } from './tags.ts';

const DIRECTORIES = ['src', 'checkers', 'histories', 'nemeses', 'workloads', 'bench', 'test'];

/** How many imports may lie between a changed file and a module whose tests count for it. */
const MAX_DISTANCE = 3;

/** A test with less than this share of a changed file's best score is unrelated to that file. */
const MIN_SHARE = 0.2;

/** Ranks test files by their imports, their place in the tree, and the words that they share with a changed file's path. */
export class Relevance {
  private readonly files: readonly TestFile[];
  private readonly paths: readonly string[];
  private readonly importers = new Map<string, Set<string>>();
  /** For each word, the tests that have it in their path, that have it as their name or that of a fixture, and that mention it. */
  private readonly inPath = new Map<string, Set<string>>();
  private readonly asName = new Map<string, Set<string>>();
  private readonly inText = new Map<string, Set<string>>();
  /** For each name, the tests that have it as a string, such as a command, a flag or a workload. */
  private readonly asArgument = new Map<string, Set<string>>();
  private readonly mirrors = new Map<string, readonly string[]>();

  constructor(files: readonly TestFile[]) {
    this.files = files;
    this.paths = files.map(({ path }) => path);
    for (const { path, text, imports } of sourceFiles(...DIRECTORIES)) {
      for (const { target, typeOnly } of imports) if (!typeOnly) addTo(this.importers, target, path);
      if (!this.paths.includes(path)) continue;
      const segments = segmentsOf(path);
      addTo(this.asName, wordsIn(segments[0]!).join(), path);
      for (const word of segments.flatMap(wordsIn)) addTo(this.inPath, word, path);
      for (const word of wordsIn(text.replace(/^\/\/ @module-tag.*/gm, ''))) addTo(this.inText, word, path);
      for (const [, name] of text.matchAll(/'(?:--)?([a-z-]{3,})[':=]/g))
        addTo(this.asArgument, wordsIn(name!).join(), path);
      for (const name of fixturesOf(path)) addTo(this.asName, wordsIn(segmentsOf(name)[0]!).join(), path);
    }
  }

  /** The related tests, most relevant first: changed tests, then the best matches of the other changed files. */
  rank(changed: readonly string[]): TestFile[] {
    const totals = new Map<string, number>();
    for (const file of changed) {
      const scores = this.scoresFor(file);
      const best = Math.max(...scores.values());
      // Cubing lets the best match of one file outweigh weak matches of many files.
      for (const [test, score] of scores)
        if (score >= MIN_SHARE * best) totals.set(test, (totals.get(test) ?? 0) + (score / best) ** 3);
    }
    const totalOf = ({ path }: TestFile): number =>
      (totals.get(path) ?? 0) + (changed.includes(path) ? changed.length : 0);
    return this.files.filter((file) => totalOf(file) > 0).sort((a, b) => totalOf(b) - totalOf(a));
  }

  private scoresFor(file: string): Map<string, number> {
    const scores = new Map<string, number>();
    if (file.endsWith('.test.ts') || /(?<!^docs\/.*)\/README\.md$/.test(file)) return scores;
    // The more tests a clue points to, the less it says about each.
    const credit = (tests: Iterable<string> | undefined, weight: number): void => {
      const all = [...(tests ?? [])];
      for (const test of all) scores.set(test, (scores.get(test) ?? 0) + weight / Math.sqrt(all.length + 2));
    };
    const names = new Map<string, number>();
    for (const [module, weight] of this.dependentsOf(file)) {
      const importers = [...(this.importers.get(module) ?? [])];
      credit(
        importers.filter((path) => this.paths.includes(path)),
        2 * weight,
      );
      if (module === file || posix.dirname(module) !== posix.dirname(file))
        credit(this.mirrorsOf(module === 'README.md' ? posix.join('docs', module) : module), 2 * weight);
      if (module.startsWith('test/') || !/\.([cm]?ts|tsx|mjs)$/.test(module)) continue;
      for (const [i, segment] of segmentsOf(module).slice(0, 2).entries())
        names.set(segment, Math.max(names.get(segment) ?? 0, weight / (i + 1)));
    }
    for (const [name, weight] of names) {
      const words = wordsIn(name);
      if (words.length === 0) continue;
      credit(this.asName.get(words.join()), 2 * weight);
      credit(this.asArgument.get(words.join()), 2 * weight);
      for (const word of words) {
        credit(this.inPath.get(word), (2 * weight) / words.length);
        credit(this.inText.get(word), (2 * weight) / words.length);
      }
    }
    return scores;
  }

  /** A file and the modules that import it, with weights. A weight falls with the distance and with the number of importers. */
  private dependentsOf(file: string): Map<string, number> {
    const weights = new Map([[file, 1]]);
    let level = [file];
    for (let distance = 1; distance <= MAX_DISTANCE; distance++)
      level = level.flatMap((module) => {
        const importers = [...(this.importers.get(module) ?? [])].filter(
          (path) => !path.endsWith('.test.ts'),
        );
        const unseen = importers.filter((path) => !weights.has(path));
        for (const path of unseen) weights.set(path, weights.get(module)! / 2 / Math.sqrt(importers.length));
        return unseen;
      });
    return weights;
  }

  private mirrorsOf(file: string): readonly string[] {
    const directory = posix.dirname(file);
    if (!this.mirrors.has(directory)) this.mirrors.set(directory, mirroringTests([file], this.paths));
    return this.mirrors.get(directory)!;
  }
}

/** The other files in the directory of a test, if it is the only test there. */
function fixturesOf(test: string): string[] {
  const others = readdirSync(join(ROOT, posix.dirname(test))).filter((name) => name !== posix.basename(test));
  return others.some((name) => name.endsWith('.test.ts')) ? [] : others;
}

/** The name of a file without its extensions, and then its directories, innermost first. */
function segmentsOf(path: string): string[] {
  return path
    .replace(/^(src|test)\/|\.[^/]*$/g, '')
    .split('/')
    .reverse();
}

/** The words of a text without their endings, so that `comparing` equals `compare`. */
function wordsIn(text: string): string[] {
  return (text.match(/[A-Z]?[a-z]{3,}/g) ?? []).map((word) =>
    word.toLowerCase().replace(/(?<=...)(ings?|e[ds]?|s)$/, ''),
  );
}

function addTo(sets: Map<string, Set<string>>, key: string, value: string): void {
  sets.set(key, (sets.get(key) ?? new Set<string>()).add(value));
}
