import { counted, grouped } from '../../core/text/counts.ts';
import { blindSpotTexts } from '../blind-spots.ts';
import { cut } from '../layout.ts';
import {
  type CaseState,
  countOf,
  countsAsFailure,
  failureText,
  nameOf,
  type Suite,
  type SuiteCase,
} from './suite-case.ts';
import { xmlText } from './xml.ts';

/** GitHub's limits: the number of annotations of each level per step, and the length of a message and of a title. It drops any excess. */
const MAX_ANNOTATIONS = 10;
const LONGEST_ANNOTATION = 4_096;
const LONGEST_TITLE = 255;

/** The maximum size of a step summary, in bytes. GitHub drops a larger summary entirely. */
export const LARGEST_SUMMARY = 1 << 20;
/** Bytes reserved for the line that says what was omitted. */
const OMISSION_NOTE_SIZE = 500;
/** The maximum length of a case's failure reason, so that other cases have room too. */
const LONGEST_REASON = 20_000;
const LONGEST_CELL = 300;

/**
 * Returns a workflow command for each failing case, which GitHub shows as an annotation on the file. If there are too many, the last
 * annotation says how many were omitted.
 */
export function annotations({ cases }: Suite): string[] {
  const failures = cases.filter(countsAsFailure);
  return failures.flatMap((testCase) => {
    const sameLevel = failures.filter((other) => levelOf(other) === levelOf(testCase));
    const position = sameLevel.indexOf(testCase) + 1;
    const more = sameLevel.length - position;
    if (position > MAX_ANNOTATIONS) return [];
    if (position < MAX_ANNOTATIONS || more === 0) return [annotation(testCase)];
    const rest = `and ${counted(more, 'spec')} more: GitHub shows ${MAX_ANNOTATIONS} per step; the rest are in its log and summary`;
    return [annotation(testCase, rest)];
  });
}

function levelOf({ state }: SuiteCase): 'error' | 'warning' {
  return state === 'unknown' ? 'warning' : 'error';
}

function annotation(testCase: SuiteCase, rest = ''): string {
  const { found, column, source } = testCase;
  const { file, line } = source?.[0] ?? testCase;
  const title = cut(found, LONGEST_TITLE);
  const location = { file, line: line ?? 1, ...(column === undefined ? {} : { col: column }), title };
  const properties = Object.entries(location).map(
    ([name, value]) => `${name}=${escapeProperty(String(value))}`,
  );
  const why = failureText(testCase, LONGEST_ANNOTATION - rest.length - 2);
  return `::${levelOf(testCase)} ${properties.join(',')}::${escapeData(rest === '' ? why : `${why}\n\n${rest}`)}`;
}

function escapeData(text: string): string {
  return text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
}

function escapeProperty(text: string): string {
  return escapeData(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}

/**
 * Formats a suite for a workflow's summary page: one row per test, failures first, then the reason for each failure.
 * `room` is the size limit in bytes; what doesn't fit is omitted and counted. The output is HTML, which Markdown leaves
 * alone, so that no name turns into a link, an image or a mention.
 */
export function stepSummary(suite: Suite, room = LARGEST_SUMMARY): string {
  const { noun = 'spec' } = suite;
  const passed = `${countOf(suite, 'passed') + countOf(suite, 'known')} of ${counted(suite.cases.length, noun)}`;
  const title = `<h3>Momus: ${passed} in ${name(suite.name)} had the expected result</h3>\n`;
  const failures = suite.cases.filter(countsAsFailure);
  const cases = [...failures, ...suite.cases.filter((testCase) => !countsAsFailure(testCase))];
  const explained = failures.filter(({ explanation }) => explanation !== '');
  const free = room - OMISSION_NOTE_SIZE - sizeOf(title);
  if (free < 0) return '';
  const lines = takeFitting(cases, row, free / 2);
  const reasons = takeFitting(explained, details, free - sizeOf(lines.join('')));
  const omitted = [
    ...(lines.length < cases.length ? [counted(cases.length - lines.length, noun)] : []),
    ...(reasons.length < explained.length
      ? [`why ${grouped(explained.length - reasons.length)} failed`]
      : []),
  ];
  const rest = `<p>Left out, since GitHub limits a summary to 1 MiB: ${omitted.join(', and ')}. The log of this step has a line for each.</p>\n`;
  return [
    title,
    `<table>\n<tr><th></th><th>${noun}</th><th>found</th></tr>\n`,
    ...lines,
    '</table>\n\n',
    ...reasons,
    ...(omitted.length === 0 ? [] : [rest]),
    '\n',
  ].join('');
}

/** The icon of each state. States that are not listed are failures. */
const MARKS: Readonly<Partial<Record<CaseState, string>>> = {
  passed: '✅',
  unknown: '❔',
  stopped: '➖',
  known: '⚠️',
};

function row(testCase: SuiteCase): string {
  const { state, found, remarks = [] } = testCase;
  const spots = [...blindSpotTexts(testCase).map((spot) => `blind spot: ${spot}`), ...remarks]
    .map((line) => `<br>${name(line)}`)
    .join('');
  return `<tr><td>${MARKS[state] ?? '❌'}</td><td>${name(nameOf(testCase))}</td><td>${name(found)}${spots}</td></tr>\n`;
}

/**
 * Formats a case's reason as a collapsible block. The blank line makes `<pre>` start an HTML block of its own, which is the only
 * kind that Markdown does not end at a blank line in the reason.
 */
function details(testCase: SuiteCase): string {
  const why = xmlText(failureText(testCase, LONGEST_REASON));
  return `<details><summary>${name(nameOf(testCase))}</summary>\n\n<pre>\n${why}</pre>\n\n</details>\n\n`;
}

/** Wraps text in `<code>`, inside which GitHub does not link mentions and issue numbers. */
function name(text: string): string {
  return `<code>${xmlText(cut(text, LONGEST_CELL))}</code>`;
}

/** Formats cases with `textOf`, in order, until the next would exceed `room` bytes. */
function takeFitting(
  cases: readonly SuiteCase[],
  textOf: (testCase: SuiteCase) => string,
  room: number,
): readonly string[] {
  const texts: string[] = [];
  let size = 0;
  for (const testCase of cases) {
    const text = textOf(testCase);
    size += sizeOf(text);
    if (size > room) break;
    texts.push(text);
  }
  return texts;
}

function sizeOf(text: string): number {
  return Buffer.byteLength(text);
}
