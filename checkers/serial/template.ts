// A template is a value of a serial run in which the generated words are holes. A word is generated if it differs between serial runs
// of the same order, which have other random numbers, clocks and database sequences.

import { ID_STEP } from '../../src/core/protocols/contents.ts';
import { TIME, timeOf } from './times.ts';

/** The ways to split a text: into words and times, into the segments of a path, and into runs of digits. */
const WORDS = new RegExp(`(${TIME.source}|[\\w+/=%.~$-]+)`);
const SEGMENTS = /(\/)/;
const DIGITS = /(\d+)/;

/** Shorter random words may be equal by chance, so their equality means nothing. */
const MIN_TOKEN = 6;

/** The values that one word has in a serial run and in its variants. A variant that lacks the word has undefined. */
export type Samples = readonly [string, ...(string | undefined)[]];

/** A generated word. Within one scope, words that differ in every variant must differ in a trial too. */
export interface Hole {
  readonly kind: 'time' | 'name' | 'volatile';
  readonly scope: string;
  readonly samples: Samples;
}

/** A literal text, a hole, or the parts into which `separator` splits a text. */
export type Pattern = string | Hole | { readonly separator: RegExp; readonly parts: readonly Pattern[] };

/** A string or a number with holes. */
export class Template {
  readonly value: string | number;
  readonly pattern: Pattern;

  constructor(value: string | number, pattern: Pattern) {
    this.value = value;
    this.pattern = pattern;
  }

  toJSON(): string | number {
    return this.value;
  }
}

/** The facts about a serial run and its variants that decide which words are generated. */
export interface SerialFacts {
  /** The date of the run, in ms since 1970. */
  readonly now: number;
  /** The words that existed before the trial. */
  readonly known: ReadonlySet<string>;
  /** For each variant, whether the whole test ran under another seed. It then also differs in the words that existed before the trial. */
  readonly hasOtherSeed: readonly boolean[];
}

/** Finds the generated words of a text. */
export function patternOf(samples: Samples, evidence: SerialFacts): Pattern {
  return split(samples, WORDS, (word) => wordPattern(word, evidence)) ?? volatile(samples);
}

/** Replaces the times in a text by those that another text has in the same places. */
export function withTimesOf(text: string, other: string, now: number): string {
  const [words, others] = [text.split(WORDS), other.split(WORDS)];
  const isTime = (word: string) => timeOf(word, now) !== undefined;
  if (words.length !== others.length) return text;
  return words.map((word, i) => (isTime(word) && isTime(others[i]!) ? others[i] : word)).join('');
}

/** A path in which the segments in `ids` are holes, although no variant has shown that. */
export function patternWithIds(text: string, ids: ReadonlySet<string>, scope: string): Pattern {
  const holeOf = (segment: string): Pattern =>
    ids.has(segment) ? { kind: 'name', scope, samples: [segment] } : segment;
  return { separator: SEGMENTS, parts: text.split(SEGMENTS).map(holeOf) };
}

function wordPattern(all: Samples, evidence: SerialFacts): Pattern {
  const { now, known, hasOtherSeed } = evidence;
  const [word] = all;
  if (isConstant(all)) return word;
  const sameSeed = all.map((sample, i) => (hasOtherSeed[i - 1] ? undefined : sample)) as unknown as Samples;
  const isTime = every(all, (sample) => timeOf(sample, now) !== undefined);
  // A time that does not move with the clock follows from the earlier state, as an extended expiry does.
  if (isConstant(sameSeed) && (isTime || known.has(word))) return word;
  if (isTime) return { kind: 'time', scope: '', samples: all };
  if (every(all, (sample) => /^\d+$/.test(sample))) return integerHole(all, sameSeed);
  if (every(all, (sample) => /^-?[\d.]+(e[+-]?\d+)?$/.test(sample))) return volatile(all);
  const [first] = word.split('/');
  const isPath = word.includes('/') && every(all, (sample) => sample.split('/')[0] === first);
  const numbered = split(all, DIGITS, (part) =>
    isConstant(part) ? part[0] : /^\d+$/.test(part[0]) ? sequenceHole(part, part) : undefined,
  );
  return (
    (isPath ? split(all, SEGMENTS, (segment) => wordPattern(segment, evidence)) : undefined) ??
    numbered ??
    (word.length >= MIN_TOKEN ? { kind: 'name', scope: '', samples: all } : volatile(all))
  );
}

function integerHole(all: Samples, sameSeed: Samples): Hole {
  const isToken = all[0].length >= MIN_TOKEN;
  return sequenceHole(all, sameSeed) ?? (isToken ? { kind: 'name', scope: '', samples: all } : volatile(all));
}

/** A variant advances each sequence by another multiple of `ID_STEP`, so that multiple names the sequence. */
function sequenceHole(all: Samples, [own, ...others]: Samples): Hole | undefined {
  const distances = others.flatMap((other) =>
    other === undefined || other === own ? [] : [Math.abs(Number(other) - Number(own))],
  );
  const isSkip = (distance: number) =>
    distance >= ID_STEP / 2 && Math.abs(distance - ID_STEP * Math.round(distance / ID_STEP)) < ID_STEP / 20;
  return distances.length > 0 && distances.every(isSkip)
    ? { kind: 'name', scope: `sequence ${Math.round(distances[0]! / ID_STEP)}`, samples: all }
    : undefined;
}

/** Splits all samples, and finds the pattern of each part. Undefined if they have different numbers of parts, or a part has no pattern. */
function split(
  samples: Samples,
  separator: RegExp,
  patternOfPart: (part: Samples) => Pattern | undefined,
): Pattern | undefined {
  const lists = samples.map((sample) => sample?.split(separator));
  const own = lists[0]!;
  if (lists.some((list) => list !== undefined && list.length !== own.length)) return undefined;
  const parts = own.map((_, i) => patternOfPart(lists.map((list) => list?.[i]) as unknown as Samples));
  if (parts.includes(undefined)) return undefined;
  const filled = parts.filter((part) => part !== '') as Pattern[];
  if (filled.every((part) => typeof part === 'string')) return samples[0];
  return filled.length === 1 && separator === WORDS ? filled[0] : { separator, parts: parts as Pattern[] };
}

function volatile(samples: Samples): Hole {
  return { kind: 'volatile', scope: '', samples };
}

function isConstant(samples: Samples): boolean {
  return every(samples, (sample) => sample === samples[0]);
}

function every(samples: Samples, holds: (sample: string) => boolean): boolean {
  return samples.every((sample) => sample === undefined || holds(sample));
}

/** The word that a trial has in the place of a hole. */
export interface Binding {
  readonly hole: Hole;
  readonly word: string;
  readonly path: string;
}

/** The facts about a trial that decide which words may fill a hole. Times are in ms. */
export interface Filling {
  readonly known: ReadonlySet<string>;
  readonly now: number;
  /** How much later the trial began than the serial run. */
  readonly shift: number;
  /** The length of the longer run. */
  readonly tolerance: number;
}

/** Matches a text against a pattern. Returns the words in its named holes, or null if it does not match. */
export function fill(pattern: Pattern, text: string, path: string, filling: Filling): Binding[] | null {
  if (typeof pattern === 'string') return pattern === text ? [] : null;
  if ('parts' in pattern) {
    const words = text.split(pattern.separator);
    if (words.length !== pattern.parts.length) return null;
    const bindings = pattern.parts.map((part, i) => fill(part, words[i]!, path, filling));
    return bindings.includes(null) ? null : (bindings as Binding[][]).flat();
  }
  const { known, now, shift, tolerance } = filling;
  const [own] = pattern.samples;
  if (pattern.kind === 'volatile') return [];
  if (pattern.kind === 'time') {
    const [actual, expected] = [timeOf(text, now), timeOf(own, now)!];
    return actual && Math.abs(actual.at - shift - expected.at) <= tolerance + expected.resolution ? [] : null;
  }
  const isWord = /^\d+$/.test(own) && pattern.scope !== '' ? /^\d+$/.test(text) : /^\S+$/.test(text);
  return text === own || (isWord && !known.has(text)) ? [{ hole: pattern, word: text, path }] : null;
}
