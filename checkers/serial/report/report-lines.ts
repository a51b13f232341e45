// Formats a trial's report as lines of text. The terminal indents them by four columns.

import { printable } from '../../../histories/text/printable.ts';
import {
  codeOf,
  differencesByRuns,
  keyLinesOf,
  type ReportedCall,
  remarksOf,
  type SourceLine,
  type TrialReport,
} from './trial-report.ts';

const WIDTH = 96;
const MAX_RESULT = 14;
const MAX_STATEMENT_LINES = 3;
const MAX_DIFFERENCES = 3;
const MAX_LINE = 280;

/** The operations, the key calls, the responses in each order, the differences, the source lines and the remedy. */
export function reportLines(report: TrialReport): string[] {
  const { operations, calls, diagnosis } = report;
  const key = calls.filter(({ isKey }) => isKey);
  const sections = [
    diagnosis === undefined ? [] : [`${capitalized(diagnosis.name)}: ${diagnosis.explanation}`],
    operations.map(({ labels, text }) => `${labels.join(', ')}  ${text}`),
    [
      ...callLines(withoutRepeats(key)),
      ...(key.some(({ by }) => by === '?') ? ['(A/B: a call of either request)'] : []),
    ],
    responseLines(report),
    differenceLines(report),
    columns(keyLinesOf(report).map((source) => [`${source.file}:${source.line}`, codeOf(source) ?? ''])),
    diagnosis === undefined ? [] : [`Usual fix: ${diagnosis.remedy}`],
  ];
  return sections
    .flatMap((lines) => (lines.length === 0 ? [] : ['', ...lines]))
    .map((line) => cut(printable(line), MAX_LINE));
}

/** Merges runs of equal calls, as in a burst. */
function withoutRepeats(calls: readonly ReportedCall[]): ReportedCall[] {
  const keys = calls.map((call) => JSON.stringify(call));
  return calls.flatMap((call, i) => {
    if (keys[i] === keys[i - 1]) return [];
    const count = [...keys.slice(i), ''].findIndex((key) => key !== keys[i]);
    return count === 1 ? call : { ...call, text: `${call.text} (${count} times)` };
  });
}

/** A table of calls, with a line below each call that was disturbed, has waited or has failed. */
export function callLines(calls: readonly ReportedCall[], linesPerCall = MAX_STATEMENT_LINES): string[] {
  const hasServers = new Set(calls.map(({ to }) => to)).size > 1;
  const isShort = ({ result }: ReportedCall) => result.length <= MAX_RESULT;
  const rows = calls.map((call) => ({
    call,
    who: `${call.by === '?' ? 'A/B' : call.by}${hasServers ? ` → ${call.to}` : ''}`,
    result: isShort(call) ? call.result : '',
    place: call.source[0] === undefined ? '' : shortPlaceOf(call.source[0], calls),
  }));
  const widthOf = (field: 'who' | 'result' | 'place') => Math.max(0, ...rows.map((row) => row[field].length));
  const [who, result, place] = [widthOf('who'), widthOf('result'), widthOf('place')];
  const room = Math.max(40, WIDTH - who - result - place - 6);
  const statements = calls.map(({ text }) =>
    wrapped(text.length > room ? simplified(text) : text, room, linesPerCall),
  );
  const statement = Math.max(...statements.flat().map((line) => line.length));
  const indent = ' '.repeat(who + 2);
  return rows.flatMap((row, i) => {
    const { call } = row;
    const [first, ...rest] = statements[i]!;
    const cells = [
      row.who.padEnd(who),
      first!.padEnd(statement),
      ...(result > 0 ? [row.result.padEnd(result)] : []),
      row.place,
    ];
    const remarks = [
      ...remarksOf(call),
      ...(isShort(call) ? [] : [`${call.isError ? 'error' : 'result'}: ${call.result}`]),
    ];
    return [
      cells.join('  ').trimEnd(),
      ...rest.map((line) => indent + line),
      ...remarks.map((remark) => `${indent}^ ${cut(remark, WIDTH - who - 4)}`),
    ];
  });
}

/** The file's name, with its directory if another file has the same name. */
function shortPlaceOf({ file, line }: SourceLine, calls: readonly ReportedCall[]): string {
  const end = (path: string, parts: number) => path.split('/').slice(-parts).join('/');
  const isAmbiguous = calls.some(
    ({ source: [other] }) => other && other.file !== file && end(other.file, 1) === end(file, 1),
  );
  return `${end(file, isAmbiguous ? 2 : 1)}:${line}`;
}

/** Shortens the hashes and tokens in a text, such as those in keys. */
export function withShortIds(text: string): string {
  return text.replace(/\b(?=[a-z]*\d)[a-z\d]{32,}\b/gi, (id) => `${id.slice(0, 8)}…`);
}

/** Removes what ORMs add to a simple statement: a wrapping query, the table's name before each column, and `returning *`. */
function simplified(text: string): string {
  const inner = withShortIds(text)
    .replace(/^select (\w+)\.\* from \((select .*)\) as \1$/i, '$2')
    .replace(/ returning [*…]$/i, '');
  const [only, other] = [...inner.matchAll(/\b(?:from|update|join) (\w+)(?![\w.])/gi)];
  if (only === undefined || other !== undefined) return inner;
  return inner.replace(new RegExp(`'[^']*'|(?<![\\w.])${only[1]}\\.`, 'g'), (match) =>
    match.startsWith("'") ? match : '',
  );
}

/** Breaks a statement at spaces. If it is too long, its middle is omitted, since the end has the condition or the values. */
function wrapped(text: string, width: number, most: number): string[] {
  const lines = [''];
  for (const word of text.split(' ').map((one) => cut(one, width - 2))) {
    const last = lines.at(-1)!;
    if (last === '' || last.length + 1 + word.length <= width)
      lines[lines.length - 1] = last === '' ? word : `${last} ${word}`;
    else lines.push(`  ${word}`);
  }
  if (lines.length <= most) return lines;
  const shorter = text.replace(/^(insert into \S+) \([^()]{30,}\)/i, '$1 (…)');
  if (shorter !== text) return wrapped(shorter, width, most);
  const where = lines.findLastIndex((line) => /\bwhere\b/i.test(line));
  const from = where > 1 ? Math.min(where, lines.length - most + 1) : 1;
  const kept = [lines[0]!, ...lines.slice(from, from + most - 1)];
  const hasGapAfter = (i: number) => (i === 0 ? from > 1 : i === kept.length - 1 && from + i < lines.length);
  return kept.map((line, i) => (hasGapAfter(i) ? cut(`${line} …`, width) : line));
}

function responseLines({ serial, actual }: TrialReport): string[] {
  const runs = [...serial, actual];
  const width = Math.max(...runs.map(({ name }) => name.length));
  const textsOf = ({ responses }: typeof actual) => responses.map(({ to, text }) => `${to}: ${text}`);
  const firstWidth = Math.max(
    ...runs.map((run) => (run.responses[0]?.to === 'retry' ? 0 : (textsOf(run)[0]?.length ?? 0))),
  );
  const rows = runs.map((run) =>
    [...(run.responses[0]?.to === 'retry' ? [''] : []), ...textsOf(run)].map((text, i) =>
      i === 0 ? text.padEnd(firstWidth) : text,
    ),
  );
  const fits = rows.every((row) => width + 2 + row.join('   ').length <= WIDTH);
  return runs.flatMap(({ name }, i) =>
    (fits ? [rows[i]!.join('   ')] : rows[i]!.filter((text) => text.trim() !== '')).map((text, j) =>
      cut(`${(j === 0 ? name : '').padEnd(width)}  ${text}`.trimEnd(), WIDTH),
    ),
  );
}

function differenceLines(report: TrialReport): string[] {
  return differencesByRuns(report).flatMap(({ heading, differences }) => {
    const shown =
      differences.length > MAX_DIFFERENCES + 1 ? differences.slice(0, MAX_DIFFERENCES) : differences;
    const more = differences.length - shown.length;
    return [
      heading,
      ...[...shown, ...(more > 0 ? [`and ${more} more`] : [])].map(
        (line) => `  ${line.replace(/(?<= also has | lacks ).*/, (row) => cut(row, WIDTH - 4))}`,
      ),
    ];
  });
}

/** Two columns. A long first cell gets a line of its own. */
function columns(rows: readonly (readonly [string, string])[]): string[] {
  const width = Math.max(...rows.map(([first]) => first.length));
  return rows.flatMap(([first, second]) =>
    width > WIDTH / 3
      ? [first, ...(second === '' ? [] : [cut(`  ${second}`, WIDTH)])]
      : cut(`${first.padEnd(width)}  ${second}`.trimEnd(), WIDTH),
  );
}

export function capitalized(text: string): string {
  return text.replace(/^./, (letter) => letter.toUpperCase());
}

export function cut(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}
