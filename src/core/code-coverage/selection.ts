import type { CoverageSelection } from '../world/system.ts';
import type { ProgramFunction } from './report.ts';
import { Sources } from './sources.ts';

/** The comments with which the generators of Go, Rust and C mark their output. A licence may precede them. */
const GENERATED =
  /^\/\/ Code generated .* DO NOT EDIT\.$|^\W+(?:This file is )?@generated\b|^\/\* A Bison parser, made by/;
const HEADER_LINES = 40;

type Place = Pick<ProgramFunction, 'file' | 'package'>;

/** Applies a selection, leaves out the files that say they are generated, and notices the entries that select nothing. */
export class Selector {
  /** Whether the selected code is all the server's own. */
  readonly isNarrowed: boolean;
  private readonly include: readonly Pattern[];
  private readonly exclude: readonly Pattern[];
  private readonly sources = new Sources();
  private readonly results = new Map<string, boolean>();

  constructor({ include = [], exclude = [] }: CoverageSelection = {}) {
    this.include = include.map(patternOf);
    this.exclude = exclude.map(patternOf);
    this.isNarrowed = include.length > 0;
  }

  get unmatched(): string[] {
    return [...this.include, ...this.exclude].filter(({ isUsed }) => !isUsed).map(({ text }) => text);
  }

  selects(place: Place): boolean {
    return this.results.getOrInsertComputed(`${place.package} ${place.file}`, () => {
      const [isIncluded, isExcluded] = [matches(this.include, place), matches(this.exclude, place)];
      return (isIncluded || !this.isNarrowed) && !isExcluded && !this.isGenerated(place.file);
    });
  }

  private isGenerated(file: string): boolean {
    return (
      this.sources
        .linesOf(file)
        ?.slice(0, HEADER_LINES)
        .some((line) => GENERATED.test(line)) ?? false
    );
  }
}

interface Pattern {
  readonly text: string;
  readonly regex: RegExp;
  isUsed: boolean;
}

function patternOf(text: string): Pattern {
  // Users also write `./wal/`, `wal/**` and Go's `wal/...`.
  const components = text.split('/').filter((part) => !['', '.', '...'].includes(part));
  const source = components
    .map((part) => (part === '**' ? '(?:/[^/]+)*' : `/${part.split(/\*+/).map(RegExp.escape).join('[^/]*')}`))
    .join('');
  return { text, regex: new RegExp(`${source}/`), isUsed: false };
}

function matches(patterns: readonly Pattern[], { file, package: unit }: Place): boolean {
  // Go's module cache has the version in the path.
  const subjects = [`/${unit}/`, `/${file.replace(/@v[^/]*/, '')}/`];
  const matching = patterns.filter(({ regex }) => subjects.some((subject) => regex.test(subject)));
  for (const pattern of matching) pattern.isUsed = true;
  return matching.length > 0;
}
