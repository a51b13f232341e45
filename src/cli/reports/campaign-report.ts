import type { Validity } from '../../../checkers/checker.ts';
import { counted } from '../../core/text/counts.ts';
import { formatSummary } from '../../report/coverage/summary-text.ts';
import { wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import { formatBlindSpots } from './campaign-blind-spots.ts';
import { type CampaignResult, extraFailures, runsByResult } from './campaign-result.ts';
import { MARKS } from './campaign-verdict.ts';
import { formatFaultTable } from './fault-table.ts';
import { findingList, findingTable } from './finding-list.ts';
import { testTable } from './test-table.ts';

/** Formats a campaign's summary for a terminal: what it tested, what it did not, its findings, and its verdict. */
export function campaignReport(result: CampaignResult, style: Style): string {
  const { faults, tested, expectsBugs, work, earlyEnd, stopped } = result;
  const { paint, width } = style;
  const coverage = [
    [
      faults ? formatFaultTable(faults, style) : testTable(result, style),
      ...tested.map((line) => wrap(line, width)),
    ],
    result.code ? [formatSummary(result.code, style)] : [],
    [formatBlindSpots(result, style)],
  ];
  const detail = (line: string) => paint.dim(wrap(line, width, '  '));
  const conclusion = [
    wrap(expectsBugs ? verdictLine(result, style) : runCounts(result, style), width),
    ...work.map(detail),
    ...(earlyEnd === undefined ? [] : [`  ${paint.yellow(earlyEnd)}`]),
    ...(stopped === undefined ? [] : [detail(stopped)]),
    ...(expectsBugs ? [] : [wrap(verdictLine(result, style), width)]),
  ];
  const findings = (expectsBugs ? findingTable : findingList)(result.findings, style);
  return [...(result.hasCoverage ? coverage : []), [findings], conclusion]
    .map((lines) => lines.join('\n'))
    .filter((text) => text !== '')
    .join('\n\n');
}

function verdictLine({ verdict: { valid, text, advice } }: CampaignResult, style: Style): string {
  return advice === '' ? marked(valid, text, style) : `${marked(valid, `${text}.`, style)} ${advice}`;
}

function runCounts({ counts }: CampaignResult, style: Style): string {
  const results = runsByResult(counts).map(([valid, text]) => marked(valid, text, style));
  const extra = extraFailures(counts).map((text) => `; ${marked(false, text, style)}`);
  return `${counted(counts.runs, 'run')}: ${results.join(', ')}${extra.join('')}`;
}

function marked(valid: Validity, text: string, { paint }: Style): string {
  const colour = valid === true ? paint.green : valid === false ? paint.red.bold : paint.yellow;
  return colour(`${MARKS[`${valid}`]} ${text}`);
}
