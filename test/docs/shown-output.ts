// Compares the output that a page shows with the output of a real run, and updates it.

const ELISION = '...';
/** Asks for the whole output of the command at the next update. */
const PLACEHOLDER = 'OUTPUT';

const isElision = (line: string): boolean => line.trim() === ELISION;
const isText = (line: string): boolean => line.trim() !== '' && !isElision(line);

/** Whether a printed line is the shown one. `...` within a shown line matches any text. */
function matches(shown: string, printed: string): boolean {
  const parts = shown.trimEnd().split(ELISION);
  const pattern = parts.map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('.*');
  return new RegExp(`^${pattern}$`).test(printed.trimEnd());
}

/** The first shown line that is not printed in its order; undefined if all are. */
export function firstMissing(shown: readonly string[], printed: readonly string[]): string | undefined {
  let next = 0;
  for (const line of shown.filter(isText)) {
    next = printed.findIndex((candidate, index) => index >= next && matches(line, candidate)) + 1;
    if (next === 0) return line;
  }
  return undefined;
}

/** The verdict lines of an output, with their numbers elided. */
export function verdictsIn(shown: readonly string[]): string[] {
  return shown
    .filter((line) => /^[✓✗?] /.test(line))
    .map((line) => line.replace(/\d[\d,.]*( m?s| min)?/g, ELISION));
}

/** The exit code that the shown output implies. */
export function exitCodeOf(shown: readonly string[]): number {
  if (shown.some((line) => line.startsWith('✗'))) return 1;
  return shown.some((line) => line.startsWith('?')) ? 2 : 0;
}

export function isPlaceholder(shown: readonly string[]): boolean {
  return shown.includes(PLACEHOLDER);
}

/** The shown output, with each outdated passage between elisions replaced by the most similar printed passage. */
export function updated(shown: readonly string[], printed: readonly string[]): string[] {
  if (isPlaceholder(shown)) return [...printed];
  const passages: string[][] = [[]];
  for (const line of shown) {
    if (isElision(line)) passages.push([]);
    else passages.at(-1)!.push(line);
  }
  let next = 0;
  return passages.flatMap((passage, nth) => {
    const elision = nth === 0 ? [] : [ELISION];
    const [from, to] = [passage.findIndex(isText), passage.findLastIndex(isText)];
    if (from < 0) return [...elision, ...passage];
    const first = mostSimilar(passage[from]!, printed, next, next);
    const last = from === to ? first : mostSimilar(passage[to]!, printed, first, first + to - from);
    const isCurrent = firstMissing(passage, printed.slice(next)) === undefined;
    next = last + 1;
    if (isCurrent) return [...elision, ...passage];
    const fresh = printed
      .slice(first, next)
      .map((line) => passage.find((old) => isText(old) && matches(old, line)) ?? line);
    return [...elision, ...fresh];
  });
}

/** Index of the printed line, at `from` or later, that shares most words with `line`. Ties go to the one nearest to `near`. */
function mostSimilar(line: string, printed: readonly string[], from: number, near: number): number {
  const wordsOf = (text: string) => new Set(text.replace(/\d+/g, '0').split(/\s+/));
  const words = wordsOf(line);
  const scores = printed.map((candidate, index) => {
    if (index < from) return Number.NEGATIVE_INFINITY;
    const others = wordsOf(candidate);
    const shared = [...words].filter((word) => others.has(word)).length;
    const similarity = matches(line, candidate) ? 2 : shared / (words.size + others.size - shared);
    return similarity - Math.abs(index - near) / 1e4;
  });
  return Math.max(from, scores.indexOf(Math.max(...scores)));
}
