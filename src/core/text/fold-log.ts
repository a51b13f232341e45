import { stripVTControlCharacters } from 'node:util';
import { counted } from './counts.ts';

const MAX_LINES = 8;
const MAX_PROBLEMS = 5;
const MAX_LENGTH = 300;

const LEADING_TIMESTAMP = /^[\d:./TZ+, -]{8,40} /;
const PROBLEM = /fail|error|fatal|panic|corrupt|cannot|can't|unable|invalid|missing|exception/i;

/**
 * Summarizes a log in a few lines, in order of first appearance. Lines that differ only in their numbers are folded. The first
 * problems and the most recent lines are kept.
 */
export function foldLog(log: string): string[] {
  const folded = new Map<string, { readonly text: string; count: number; last: number }>();
  for (const [i, raw] of stripVTControlCharacters(log).split('\n').entries()) {
    const text = raw.slice(0, MAX_LENGTH).replace(LEADING_TIMESTAMP, '').trim();
    if (text === '') continue;
    const key = text.replace(/\d[\da-f]*/g, '#');
    const { text: first = text, count = 0 } = folded.get(key) ?? {};
    folded.set(key, { text: first, count: count + 1, last: i });
  }
  const lines = [...folded.values()];
  const problems = lines.filter(({ text }) => PROBLEM.test(text)).slice(0, MAX_PROBLEMS);
  const kept = [...new Set([...problems, ...lines.toSorted((a, b) => b.last - a.last)])].slice(0, MAX_LINES);
  const omitted = lines.length - kept.length;
  return [
    ...lines
      .filter((line) => kept.includes(line))
      .map(({ text, count }) => (count === 1 ? text : `${count} times: ${text}`)),
    ...(omitted > 0 ? [`(${counted(omitted, 'other line')})`] : []),
  ];
}
