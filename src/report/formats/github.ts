import { counted, grouped } from '../../core/text/counts.ts';
import { blindSpotTexts } from '../blind-spots.ts';
import { cut } from '../layout.ts';
import {
  type CaseState,
  countOf,
  isTrouble,
  nameOf,
  type Suite,
  type SuiteCase,
  whyOf,
} from './suite-case.ts';
import { xmlText } from './xml.ts';

/** GitHub's limits per step: annotations of each level, and characters of a message and of a title. It drops the rest. */
const MAX_ANNOTATIONS = 10;
const LONGEST_ANNOTATION = 4_096;
const LONGEST_TITLE = 255;

/** The maximum size of a step summary, in bytes. GitHub drops a larger one entirely. */
export const LARGEST_SUMMARY = 1 << 20;
/** Bytes reserved for the line that says what was omitted. */
const ROOM_FOR_REST = 500;
/** The most characters shown of a case's failure reason, so that other cases have room too. */
const LONGEST_REASON = 20_000;
const LONGEST_CELL = 300;

/**
 * A workflow command for each failing case, which GitHub shows as an annotation on the file. If there are too many,
 * the last one counts the rest.
 */
export function annotations({ cases }: Suite): string[] {
  const failures = cases.filter(isTrouble);
  return failures.flatMap((one) => {
    const sameLevel = failures.filter((other) => levelOf(other) === levelOf(one));
    const place = sameLevel.indexOf(one) + 1;
    const more = sameLevel.length - place;
    if (place > MAX_ANNOTATIONS) return [];
    if (place < MAX_ANNOTATIONS || more === 0) return [annotation(one)];
    const rest = `and ${counted(more, 'spec')} more: GitHub shows ${MAX_ANNOTATIONS} per step; the rest are in its log and summary`;
    return [annotation(one, rest)];
  });
}

function levelOf({ state }: SuiteCase): 'error' | 'warning' {
  return state === 'unknown' ? 'warning' : 'error';
}

function annotation(one: SuiteCase, rest = ''): string {
  const { file, found, line, column } = one;
  const title = cut(found, LONGEST_TITLE);
  const place = { file, line: line ?? 1, ...(column === undefined ? {} : { col: column }), title };
  const properties = Object.entries(place).map(([name, value]) => `${name}=${property(String(value))}`);
  const why = whyOf(one, LONGEST_ANNOTATION - rest.length - 2);
  return `::${levelOf(one)} ${properties.join(',')}::${data(rest === '' ? why : `${why}\n\n${rest}`)}`;
}

function data(text: string): string {
  return text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
}

function property(text: string): string {
  return data(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}

/**
 * Formats a suite for a workflow's summary page: one row per test, failures first, then the reason for each failure.
 * `room` is the size limit in bytes; what doesn't fit is omitted and counted. The output is HTML, which Markdown leaves
 * alone, so that no name turns into a link, an image or a mention.
 */
export function stepSummary(suite: Suite, room = LARGEST_SUMMARY): string {
  const { noun = 'spec' } = suite;
  const passed = `${countOf(suite, 'passed') + countOf(suite, 'known')} of ${counted(suite.cases.length, noun)}`;
  const title = `<h3>Momus: ${passed} in ${name(suite.name)} as they should be</h3>\n`;
  const failures = suite.cases.filter(isTrouble);
  const cases = [...failures, ...suite.cases.filter((one) => !isTrouble(one))];
  const explained = failures.filter(({ explanation }) => explanation !== '');
  const free = room - ROOM_FOR_REST - sizeOf(title);
  if (free < 0) return '';
  const lines = fitting(cases, row, free / 2);
  const reasons = fitting(explained, details, free - sizeOf(lines.join('')));
  const left = [
    ...(lines.length < cases.length ? [counted(cases.length - lines.length, noun)] : []),
    ...(reasons.length < explained.length
      ? [`why ${grouped(explained.length - reasons.length)} failed`]
      : []),
  ];
  const rest = `<p>Left out, since GitHub limits a summary to 1 MiB: ${left.join(', and ')}. The log of this step has a line for each.</p>\n`;
  return [
    title,
    `<table>\n<tr><th></th><th>${noun}</th><th>found</th></tr>\n`,
    ...lines,
    '</table>\n\n',
    ...reasons,
    ...(left.length === 0 ? [] : [rest]),
    '\n',
  ].join('');
}

/** Marks of states; every other state is a failure. */
const MARKS: Readonly<Partial<Record<CaseState, string>>> = {
  passed: '✅',
  unknown: '❔',
  stopped: '➖',
  known: '⚠️',
};

function row(one: SuiteCase): string {
  const { state, found, remarks = [] } = one;
  const spots = [...blindSpotTexts(one).map((spot) => `blind spot: ${spot}`), ...remarks]
    .map((line) => `<br>${name(line)}`)
    .join('');
  return `<tr><td>${MARKS[state] ?? '❌'}</td><td>${name(nameOf(one))}</td><td>${name(found)}${spots}</td></tr>\n`;
}

/** The blank lines make `<pre>` start its own HTML block, which Markdown, unlike other blocks, does not end at a blank line. */
function details(one: SuiteCase): string {
  const why = xmlText(whyOf(one, LONGEST_REASON));
  return `<details><summary>${name(nameOf(one))}</summary>\n\n<pre>\n${why}</pre>\n\n</details>\n\n`;
}

/** Wraps text in `<code>`, inside which GitHub does not link mentions and issue numbers. */
function name(text: string): string {
  return `<code>${xmlText(cut(text, LONGEST_CELL))}</code>`;
}

/** The texts of the first cases, as many as fit. */
function fitting(
  cases: readonly SuiteCase[],
  textOf: (one: SuiteCase) => string,
  room: number,
): readonly string[] {
  const texts: string[] = [];
  let size = 0;
  for (const one of cases) {
    const text = textOf(one);
    size += sizeOf(text);
    if (size > room) break;
    texts.push(text);
  }
  return texts;
}

function sizeOf(text: string): number {
  return Buffer.byteLength(text);
}
