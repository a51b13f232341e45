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

/** Limits of GitHub's runner for a step: annotations of each level, and characters of each message and title; it drops the rest. */
const MAX_ANNOTATIONS = 10;
const LONGEST_ANNOTATION = 4_096;
const LONGEST_TITLE = 255;

/** Bytes of the summary of a step. GitHub drops a larger one whole. */
export const LARGEST_SUMMARY = 1 << 20;
/** Kept free for the line that says what was left out. */
const ROOM_FOR_REST = 500;
/** Characters that are shown of why a case failed, so that others have room too. */
const LONGEST_REASON = 20_000;
const LONGEST_CELL = 300;

/** A workflow command for each thing that went wrong: GitHub shows it beside the file that it names. The last that is shown counts the others. */
export function annotations({ cases }: Suite): string[] {
  const troubles = cases.filter(isTrouble);
  return troubles.flatMap((one) => {
    const alike = troubles.filter((other) => levelOf(other) === levelOf(one));
    const place = alike.indexOf(one) + 1;
    const more = alike.length - place;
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
 * A suite for the summary page of a workflow: a line for each test, those that failed first, and why each failed. `room`: bytes that it may
 * take; what doesn't fit is left out, and counted. Markdown leaves HTML as it is, so that no name becomes a link, a picture or a mention.
 */
export function stepSummary(suite: Suite, room = LARGEST_SUMMARY): string {
  const { noun = 'spec' } = suite;
  const passed = `${countOf(suite, 'passed') + countOf(suite, 'known')} of ${counted(suite.cases.length, noun)}`;
  const title = `<h3>Momus: ${passed} in ${name(suite.name)} as they should be</h3>\n`;
  const troubles = suite.cases.filter(isTrouble);
  const cases = [...troubles, ...suite.cases.filter((one) => !isTrouble(one))];
  const explained = troubles.filter(({ explanation }) => explanation !== '');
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

/** The empty lines keep Markdown from reading on in the text: it ends a block of HTML at one, but not within `<pre>`. */
function details(one: SuiteCase): string {
  const why = xmlText(whyOf(one, LONGEST_REASON));
  return `<details><summary>${name(nameOf(one))}</summary>\n\n<pre>\n${why}</pre>\n\n</details>\n\n`;
}

/** GitHub makes no links of people and issues within code. */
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
