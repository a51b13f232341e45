// The calls of a trial, in a column for each side, and their source lines.

import {
  type Actor,
  EXCERPT_RADIUS,
  keyLinesOf,
  type ReportedCall,
  remarksOf,
  type SourceLine,
  type TrialReport,
} from '../../../../checkers/serial/report/trial-report.ts';
import { type Markup, markup, type Part } from '../markup.ts';

const HEADINGS: Readonly<Record<Actor, string>> = { A: 'A', B: 'B', bg: 'Background work', '?': 'A or B' };

/** The key calls, and all calls behind a disclosure. `anchor` makes the IDs of the source lines unique in the page. */
export function callSection(report: TrialReport, anchor: string): Part {
  const { calls, callCount } = report;
  if (calls.length === 0) return undefined;
  const key = calls.filter(({ isKey }) => isKey);
  const linked = keyLinesOf(report, 2).map(placeOf);
  const link = (source: SourceLine) => {
    const i = linked.indexOf(placeOf(source));
    const name = `${source.file.split('/').at(-1)}:${source.line}`;
    return i < 0
      ? markup`<span title="${source.file}">${name}</span>`
      : markup`<a href="#${anchor}-line-${i}" title="${source.file}">${name}</a>`;
  };
  const all =
    calls.length === callCount ? `All ${callCount} calls` : `${calls.length} of all ${callCount} calls`;
  return markup`<section><h2>Calls, in the order in which they took effect</h2>
${lanes(key, link)}
${calls.length > key.length && markup`<details><summary>${all}</summary>${lanes(calls, link)}</details>`}</section>`;
}

function lanes(calls: readonly ReportedCall[], link: (source: SourceLine) => Markup): Markup {
  const actors = (Object.keys(HEADINGS) as Actor[]).filter((actor) => calls.some(({ by }) => by === actor));
  const row = (call: ReportedCall) => {
    const { by, to, text, result, isError, disturbance, isKey, source } = call;
    return markup`<li class="lane-${actors.indexOf(by)}${by !== 'A' && ' other'}${disturbance !== undefined && ' disturbed'}${!isKey && ' minor'}">
<div class="call"><b class="actor">${by}</b><code>${text}</code>
<p class="facts"><span>${to}</span>${result !== '' && markup`<span class="${isError ? 'accent' : 'result'}">${result}</span>`}${source.map(link)}</p>
${remarksOf(call).map((remark) => markup`<p class="remark">${remark}</p>`)}</div></li>
`;
  };
  return markup`<div class="lanes lanes-${actors.length}"><p class="heads">${actors.map((actor) => markup`<b>${HEADINGS[actor]}</b>`)}</p>
<ol>${calls.map(row)}</ol></div>`;
}

export function sourceSection(report: TrialReport, anchor: string): Part {
  const lines = keyLinesOf(report, 2);
  const figure = (source: SourceLine, i: number) => {
    const { line, excerpt = [] } = source;
    const first = Math.max(1, line - EXCERPT_RADIUS);
    const texts = excerpt.map((text) => text.replaceAll('\t', '  '));
    const indent = Math.min(
      ...texts.filter((text) => text.trim() !== '').map((text) => /^ */.exec(text)![0].length),
    );
    const rows = texts.map(
      (text, j) =>
        markup`<span${first + j === line && markup` class="at"`}><i>${first + j}</i>${text.slice(indent)}</span>`,
    );
    return markup`<figure id="${anchor}-line-${i}"><figcaption>${placeOf(source)}</figcaption>${rows.length > 0 && markup`<pre class="source">${rows}</pre>`}</figure>
`;
  };
  return lines.length > 0 && markup`<section><h2>Source</h2>${lines.map(figure)}</section>`;
}

export function placeOf({ file, line }: SourceLine): string {
  return `${file}:${line}`;
}
