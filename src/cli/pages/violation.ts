import { propertyOf } from '../../../checkers/glossary/anomalies.ts';
import { headlineOf } from '../../report/browser/format/headline.ts';
import { seconds } from '../../report/cluster-timeline/entry.ts';
import type { Timeline } from '../../report/cluster-timeline/timeline.ts';
import { faultRows } from '../../report/fault-table.ts';
import { type Markup, markup, type Part } from '../../report/html/markup.ts';
import { sentences } from '../../report/judgement.ts';
import { cutMiddle, sanitizeName } from '../../report/layout.ts';
import { earlier, proofLines } from '../../report/proof-table.ts';
import type { Finding } from '../../report/record/judged.ts';
import type { RunRecord } from '../../report/record/record.ts';
import { trailTitle } from '../../report/trail/trail-text.ts';
import { section, table } from './frame.ts';

/** The report of the run has the whole values. */
const MAX_CELL_LENGTH = 300;

/** Renders a violation as the terminal does: its message, its counterexample, and its timeline or else its faults. */
export function violation(finding: Finding): Markup {
  const {
    checker,
    kind,
    key,
    keys = key === undefined ? [] : [key],
    meaning,
    message,
    stack,
    timeline,
  } = finding;
  return markup`<section class="violation"><p class="kicker"><b>✗ ${sanitizeName(checker)}</b> found a violation${propertyOf(kind) === 'liveness' && ' of liveness'}</p>
<h2>${sanitizeName(headlineOf({ kind, keys: keys.map(String) }).join(''))}</h2>
<p class="message">${sentences(message)}</p>
${meaning !== undefined && markup`<p class="soft"><b>${kind}</b>: ${meaning}</p>`}
${finding.operations.length > 0 && operations(finding)}
${stack !== undefined && stack.length > 0 && markup`<pre>${stack.join('\n')}</pre>`}
${timeline ? timelineTable(timeline) : faults(finding)}</section>`;
}

function operations(finding: Finding): Markup {
  const { lines, left: omitted } = proofLines(finding);
  const [head = [], ...rows] = lines;
  return markup`${omitted > 0 && markup`<p class="soft">${earlier(omitted)}</p>`}${table(
    'proof',
    head,
    rows.map((row) => row.map((cell) => cutMiddle(cell, MAX_CELL_LENGTH))),
  )}`;
}

function timelineTable({ entries, logs }: Timeline): Part {
  const rows = entries.map(({ time, kind, text, until }) => [
    kind === 'gap' ? '…' : seconds(time),
    markup`<span data-kind="${kind}">${text}${until !== undefined && `, until ${seconds(until)}`}</span>`,
  ]);
  return [
    markup`<h3>Timeline</h3>`,
    table('timeline', ['time (s)', 'event'], rows),
    Object.entries(logs).map(
      ([node, lines]) => markup`<h3>Log of ${node} since its last start</h3><pre>${lines.join('\n')}</pre>`,
    ),
  ];
}

function faults(finding: Finding): Part {
  const { title, rows } = faultRows(finding);
  const cells = rows.map(([time, kind, text]) => [time, `${kind} ${text}`]);
  return rows.length > 0 && [markup`<h3>${title}</h3>`, table('timeline', ['time', 'fault'], cells)];
}

/** Renders the trail of a lost value. Unlike a list of faults, it shows which fault destroyed the value. */
export function trailSection({ trail }: RunRecord): Part {
  if (trail === undefined) return undefined;
  const steps = trail.steps.map(({ time, node, text }) => [seconds(time), node, text]);
  return section(
    trailTitle(trail).replace(/^w/, 'W'),
    markup`<p class="message">${trail.conclusion.join(' ')}</p>`,
    table('timeline', ['time (s)', 'node', 'step'], steps),
  );
}

/** Renders the last lines that each host printed, unless a report has the whole logs. */
export function lastOutput({ output, report }: RunRecord): Part {
  if (report !== undefined) return undefined;
  return section(
    'Output at the end of the run',
    Object.keys(output).length > 0 &&
      markup`<p class="soft">These lines may be much later than a violation. The run's report has the lines around it.</p>`,
    Object.entries(output).map(
      ([host, lines]) => markup`<p class="soft">${host}</p><pre>${lines.join('\n')}</pre>`,
    ),
  );
}
