import type { BlindSpot } from '../../checkers/checker.ts';
import { groupOf } from '../../checkers/glossary/blind-spots.ts';
import { formatTime } from '../../checkers/history/describe.ts';
import { SERIAL_CHECKER } from '../../checkers/serial/serial.ts';
import { isCauseHint } from '../core/spec/hints.ts';
import type { LastOutput } from '../core/spec/outcome.ts';
import { counted } from '../core/text/counts.ts';
import {
  blindSpotLines,
  blindSpotsInRecord,
  blindSpotText,
  guaranteeLines,
  remarkLines,
} from './blind-spots.ts';
import { formatTimeline } from './cluster-timeline/format-timeline.ts';
import { faultTable } from './fault-table.ts';
import { cut, cutMiddle, sanitizeName, wrap } from './layout.ts';
import { withSourcePaths } from './printed.ts';
import { proofTable } from './proof-table.ts';
import { type Check, comparedNothing, type Finding, type Judged } from './record/judged.ts';
import type { Style } from './style.ts';

/** Checkers that are not listed if they pass without notes, as they do in most runs. */
const QUIET_CHECKERS: ReadonlySet<string> = new Set([
  'clients',
  'attempts',
  'crashes',
  'integrity',
  'evidence',
  'replaced-data',
  'failures',
  'final-state',
  'ledger',
  'operations',
  'promises',
  'successes',
  'server-errors',
  'setup',
  'transactions',
  'stats',
  'recovery',
  'repetition',
  'tracing',
  'vacuity',
  'performance',
  'errors',
]);

/** The maximum number of detail lines to show. The run's record has all lines. */
const MAX_DETAILS = 50;
/** The maximum width of a message, in columns. The record has the whole message. */
const MAX_MESSAGE_WIDTH = 2_000;

/** `reason` explains why there is no verdict. */
type JudgedRecord = Judged & { readonly reason?: string | undefined };

/** Formats the checkers' results: the violations with their counterexamples, then each verdict. `remark` follows the headline. */
export function formatJudgement(judged: JudgedRecord, style: Style, remark?: string): string {
  // Several checkers may report one outage or one operation, which needs only one timeline.
  const subjectOf = ({ property, timeline }: Finding) =>
    timeline && (property === 'liveness' ? property : timeline.entries.at(-1)!.time);
  const subjects = judged.findings.map(subjectOf);
  const explained = judged.findings.flatMap((finding, i) => {
    const isRepeated = finding.timeline !== undefined && subjects.indexOf(subjects[i]) < i;
    return explanation(
      isRepeated ? { ...finding, timeline: undefined, faults: [] } : finding,
      judged.output,
      style,
    );
  });
  const hints = judged.checks.flatMap(({ notes = [] }) => notes.filter(isCauseHint));
  const parts = [
    wrap(headline(judged, remark, style), style.width),
    hints.map((hint) => wrap(sentences(hint), style.width, '  ')).join('\n'),
    ...explained,
    summary(judged, style),
  ];
  return parts.filter((part) => part !== '').join('\n\n');
}

/** Lists the kinds of violation by their standard names: `stale-read`, `divergence; liveness: undelivered`. */
export function kindsOf({ findings }: Pick<Judged, 'findings'>): string {
  // Safety is the default, so only liveness is labelled.
  const kindsFor = (wanted: Finding['property']) => [
    ...new Set(findings.flatMap(({ kind, property }) => (property === wanted ? [sanitizeName(kind)] : []))),
  ];
  const [safety, liveness] = [kindsFor('safety').join(', '), kindsFor('liveness').join(', ')];
  return [safety, liveness === '' ? '' : `liveness: ${liveness}`].filter((part) => part !== '').join('; ');
}

function headline(judged: JudgedRecord, remark: string | undefined, { paint }: Style): string {
  if (judged.valid === true) {
    const hasBlindSpots = blindSpotsInRecord(judged).some((spot) => groupOf(spot) !== null);
    return `${paint.green('✓ valid')}${hasBlindSpots ? paint.yellow(', but this pass proves little') : ''}`;
  }
  if (judged.valid === 'unknown') {
    const isPossible = judged.findings.some(({ checker }) => checker === SERIAL_CHECKER);
    const found = isPossible
      ? `possible ${kindsOf(judged)}`
      : 'no violation found, but the check is incomplete';
    return paint.yellow(`? unknown: ${sentences(judged.reason ?? found)}`);
  }
  return paint.red(`${paint.bold(`✗ ${kindsOf(judged)}`)}${remark === undefined ? '' : ` - ${remark}`}`);
}

/** Formats a violation with its message and its counterexample. */
function explanation(finding: Finding, output: LastOutput, style: Style): string[] {
  const { message, stack = [], operations, checker, timeline } = finding;
  // The message ends with the location, so a stack with only that frame adds nothing.
  const isRedundant = stack.length === 1 && message.endsWith(stack[0]!);
  const shown =
    checker === 'promises' || checker === SERIAL_CHECKER
      ? detailLines(stack, style, checker === 'promises' ? MAX_DETAILS : stack.length)
      : isRedundant
        ? []
        : stack.map((line) => cut(withoutTabs(line), style.width - 4));
  const lines = shown
    .map((line) => (line === '' && checker === SERIAL_CHECKER ? '\n' : `\n    ${line}`.trimEnd()))
    .join('');
  const text = `${wrap(sentences(message), style.width, '  ')}${lines}`;
  // If a test threw, the output of its programs may be the only evidence.
  const printed = checker === 'failures' ? lastOutput(output, style, '    ') : [];
  const table =
    operations.length === 0 || checker === SERIAL_CHECKER
      ? ''
      : `${sinceText(finding)}${proofTable(finding, style, '    ')}`;
  const faults = timeline ? formatTimeline(timeline, style, '    ') : faultTable(finding, style, '    ');
  return [text, table, checker === SERIAL_CHECKER ? '' : faults, ...printed];
}

/** Replaces the tabs with which Java and Go indent stack frames, because tabs would be shown as escapes. */
function withoutTabs(line: string): string {
  return line.replace(/^\t+/, (tabs) => '  '.repeat(tabs.length));
}

/** The caption of the operations listed for a violated invariant, which says how they were chosen. */
function sinceText({ since, isAboutOperations }: Finding): string {
  if (isAboutOperations) return '    operations with these values:\n';
  if (since === undefined) return '';
  return since === 0 ? '    before that:\n' : `    it held at ${formatTime(since)}; from then on:\n`;
}

/** The details that a test attached to a violated invariant. Lines are wrapped, not cut, since nothing else shows them. */
function detailLines(lines: readonly string[], { width }: Style, most: number): string[] {
  const more = lines.length - most;
  const shown = more > 0 ? [...lines.slice(0, most), `... ${counted(more, 'more line')}`] : lines;
  return shown.flatMap((line) => {
    const indent = /^ */.exec(line)![0];
    const [first = '', ...rest] = wrap(line.trimStart(), width - 4 - indent.length).split('\n');
    return [indent + first, ...rest.map((part) => `${indent}  ${part}`)];
  });
}

/** The last lines of output of each host that printed anything. */
export function lastOutput(output: LastOutput, { width }: Pick<Style, 'width'>, indent: string): string[] {
  return Object.entries(output).map(([host, lines]) =>
    [
      `${indent}${sanitizeName(host)} printed last:`,
      ...lines.map((line) => `${indent}  ${cut(withSourcePaths(line), width - indent.length - 2)}`),
    ].join('\n'),
  );
}

/** Formats a line for each checker that judged something, and a line for each blind spot. */
function summary(judged: Judged, { paint, width }: Style): string {
  const { checks, acceptedBlindSpots: accepted, limits } = judged;
  const lines: string[] = [];
  for (const { checker, valid, property, found, compared, reason, notes = [] } of checks) {
    if (valid === true && notes.length === 0 && QUIET_CHECKERS.has(checker)) continue;
    const isVacuous = comparedNothing({ valid, compared });
    const mark = isVacuous
      ? paint.yellow('-')
      : valid === true
        ? paint.green('✓')
        : valid === false
          ? paint.red('✗')
          : paint.yellow('?');
    const kind = property === undefined ? '' : paint.dim(` (${property})`);
    const amount =
      (judged.valid !== false || isVacuous) && compared
        ? paint.dim(`: compared ${counted(compared.count, compared.unit)}`)
        : '';
    lines.push(wrap(`${mark} ${sanitizeName(checker)}${kind}${tally(found) || amount}`, width, '  '));
    if (reason !== undefined) lines.push(wrap(paint.yellow(sentences(reason)), width, '    '));
    for (const note of notes) if (!isCauseHint(note)) lines.push(wrap(sentences(note), width, '    '));
  }
  if (judged.valid !== false)
    lines.push(...guaranteeLines(judged.guarantees).map((line) => wrap(line, width, '  ')));
  const isStrict = checks.some(({ checker }) => checker === 'strict');
  const lineOf = (spot: BlindSpot) => `! ${sentences(blindSpotText(spot))}`;
  for (const line of blindSpotLines(blindSpotsInRecord(judged), lineOf, isStrict))
    lines.push(wrap(paint.yellow(line), width, '  '));
  for (const line of remarkLines({ accepted, limits })) lines.push(wrap(paint.dim(line), width, '  '));
  return lines.join('\n');
}

/** Makes text with embedded names and values printable, and shortens overlong lines. */
export function sentences(text: string): string {
  return text
    .split('\n')
    .map((line) => cutMiddle(line, MAX_MESSAGE_WIDTH))
    .join('\n');
}

/** Formats the anomaly counts as `: 3 stale-read, 1 lost`, or returns '' if there are none. */
function tally(found: Check['found']): string {
  const kinds = Object.entries(found).map(([kind, n]) => `${n} ${sanitizeName(kind)}`);
  return kinds.length === 0 ? '' : `: ${kinds.join(', ')}`;
}
