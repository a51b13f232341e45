import { PLACEHOLDER } from '../../../histories/placeholders.ts';
import { isDistinctive, MIN_LENGTH, type Pattern } from './patterns.ts';

/** The shortest fragment of a secret that is redacted in the middle of other text. */
const MIN_FRAGMENT = 8;

/** A shorter secret is redacted only as a whole word. */
const MIN_EMBEDDED = 6;

/** A text of this length may have been truncated without an ellipsis. */
const MIN_TRUNCATED = 32;

const ELLIPSIS = /^['"\\]? ?(?:…|\.\.\.)/;
const PLACEHOLDERS = new RegExp(`(${PLACEHOLDER.source})`, 'g');

/** The characters of a pattern from `start` to `end`. */
interface Fragment {
  readonly pattern: Pattern;
  readonly start: number;
  readonly end: number;
}

/** Replaces patterns in text by placeholders. It also finds the fragments that truncation, line wrapping and packet boundaries leave. */
export class PatternSet {
  private readonly byLabel = new Map<string, Pattern>();
  /** The positions in the patterns, by the hash of the `MIN_LENGTH` characters that begin there. */
  private readonly positions = new Map<number, Omit<Fragment, 'end'>[]>();

  get isEmpty(): boolean {
    return this.byLabel.size === 0;
  }

  add(patterns: readonly Pattern[]): void {
    for (const pattern of patterns) {
      this.byLabel.set(pattern.label, pattern);
      const last = pattern.hasSecretFragments ? pattern.text.length - MIN_LENGTH : 0;
      for (let start = 0; start <= last; start++) {
        const hash = hashAt(pattern.text, start);
        if (!this.positions.has(hash)) this.positions.set(hash, []);
        this.positions.get(hash)!.push({ pattern, start });
      }
    }
  }

  /** Redacts a text. With `isName`, ordinary words stay. */
  redact(text: string, isName = false): string {
    if (this.isEmpty) return text;
    return text
      .split(PLACEHOLDERS)
      .map((part, i) => (i % 2 === 0 ? this.redactPart(part, isName) : part))
      .join('');
  }

  /** Reverses `redact`. Unknown placeholders stay. */
  restore(text: string): string {
    return text.replace(PLACEHOLDERS, (placeholder) => {
      const [, label, start = 0, end = Number.POSITIVE_INFINITY] = /^<(.*?)(?::(\d+)-(\d+))?>$/.exec(
        placeholder,
      )!;
      return this.byLabel.get(label!)?.text.slice(Number(start), Number(end)) ?? placeholder;
    });
  }

  private redactPart(text: string, isName: boolean): string {
    let redacted = '';
    let copied = 0;
    for (let at = 0; at + MIN_LENGTH <= text.length; at++) {
      const fragment = this.longestAt(text, at, isName);
      if (fragment === undefined) continue;
      redacted += text.slice(copied, at) + placeholderOf(fragment);
      copied = at + fragment.end - fragment.start;
      at = copied - 1;
    }
    return redacted + text.slice(copied);
  }

  private longestAt(text: string, at: number, isName: boolean): Fragment | undefined {
    let longest: Fragment | undefined;
    for (const { pattern, start } of this.positions.get(hashAt(text, at)) ?? []) {
      if (isName && pattern.isOrdinary) continue;
      let end = start;
      while (end < pattern.text.length && pattern.text[end] === text[at + end - start]) end++;
      const fragment = { pattern, start, end };
      if (longest !== undefined && rankOf(fragment) <= rankOf(longest)) continue;
      if (end - start >= MIN_LENGTH && isLeak(fragment, text, at)) longest = fragment;
    }
    return longest;
  }
}

function hashAt(text: string, at: number): number {
  let hash = 0;
  for (let i = 0; i < MIN_LENGTH; i++) hash = (hash << 7) | (text.charCodeAt(at + i) & 127);
  return hash;
}

function isWhole({ pattern, start, end }: Fragment): boolean {
  return end - start === pattern.text.length;
}

/** Longer fragments rank higher, and a whole pattern wins a tie. */
function rankOf(fragment: Fragment): number {
  return 2 * (fragment.end - fragment.start) + Number(isWhole(fragment));
}

/** Whether the fragment at this position of a text is more than a coincidence. */
function isLeak(fragment: Fragment, text: string, at: number): boolean {
  const { pattern, start, end } = fragment;
  const found = pattern.text.slice(start, end);
  const following = text.slice(at + found.length, at + found.length + 5);
  if (isWhole(fragment))
    return (
      found.length >= MIN_EMBEDDED ||
      pattern.expansion > 1 ||
      !/[a-z\d]/i.test(text.charAt(at - 1) + following.charAt(0))
    );
  // The first dot of an ellipsis may have matched a dot of the secret.
  if (start === 0 && (ELLIPSIS.test(following) || ELLIPSIS.test(found.at(-1) + following))) return true;
  if (!pattern.hasSecretFragments) return false;
  if (start === 0 && following === '' && text.length >= MIN_TRUNCATED)
    return found.length >= MIN_EMBEDDED || /[^a-z]/.test(found);
  return isDistinctive(found) && (found === text || found.length >= MIN_FRAGMENT * pattern.expansion);
}

function placeholderOf(fragment: Fragment): string {
  const { pattern, start, end } = fragment;
  if (isWhole(fragment)) return `<${pattern.label}>`;
  // Several credentials may begin with this fragment.
  return pattern.label.startsWith('credential') ? '<credential>' : `<${pattern.label}:${start}-${end}>`;
}
