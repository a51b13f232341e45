import { stripVTControlCharacters } from 'node:util';
import { counted } from './counts.ts';

const MAX_LINES = 8;
const MAX_PROBLEMS = 5;
const MAX_LENGTH = 300;
const KEPT_END = 120;

const LEADING_TIMESTAMP = /^[\d:./TZ+, -]{8,40} /;
const TIME_OF_DAY = /\d\d:\d\d:\d\d[.,\d]{0,10}/g;
const PROBLEM = /fail|error|fatal|panic|corrupt|cannot|can't|unable|invalid|missing|exception/i;

/** Formats the last of `count` lines. `varies` says whether they differ in more than their timestamps. */
export function foldedLine(text: string, count: number, varies: boolean): string {
  return count === 1 ? text : `${count} ${varies ? 'similar lines, the last' : 'times'}: ${text}`;
}

/**
 * Summarizes a log in a few lines, in order of first appearance. Lines that differ only in their numbers are folded. The first
 * problems and the most recent lines are kept.
 */
export function foldLog(log: string): string[] {
  const folded = new Map<string, { readonly text: string; count: number; last: number; varies: boolean }>();
  for (const [i, raw] of stripVTControlCharacters(log).split('\n').entries()) {
    const text = raw.replace(LEADING_TIMESTAMP, '').trim();
    if (text === '') continue;
    const key = text.slice(0, MAX_LENGTH).replace(/\b[a-f]*\d[\da-f]*|\d+/g, '#');
    const { text: previous = text, count = 0, varies = false } = folded.get(key) ?? {};
    const differs = previous.replace(TIME_OF_DAY, '') !== text.replace(TIME_OF_DAY, '');
    folded.set(key, { text, count: count + 1, last: i, varies: varies || differs });
  }
  const lines = [...folded.values()];
  const problems = lines.filter(({ text }) => PROBLEM.test(text)).slice(0, MAX_PROBLEMS);
  const kept = [...new Set([...problems, ...lines.toSorted((a, b) => b.last - a.last)])].slice(0, MAX_LINES);
  const omitted = lines.length - kept.length;
  return [
    ...lines
      .filter((line) => kept.includes(line))
      .map(({ text, count, varies }) => foldedLine(shortened(text), count, varies)),
    ...(omitted > 0 ? [`(${counted(omitted, 'other line')})`] : []),
  ];
}

/** Omits the middle of a long line, because its end often has the reason of an error. */
function shortened(text: string): string {
  if (text.length <= MAX_LENGTH) return text;
  return `${text.slice(0, MAX_LENGTH - KEPT_END)} ... ${text.slice(-KEPT_END)}`;
}
