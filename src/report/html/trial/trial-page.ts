// The pages of `--interleave`: one finding, or all findings of a search.

import type { Anomaly } from '../../../../checkers/checker.ts';
import { capitalized } from '../../../../checkers/serial/report/report-lines.ts';
import {
  differencesByRuns,
  mainLineOf,
  type TrialReport,
} from '../../../../checkers/serial/report/trial-report.ts';
import { counted } from '../../../core/text/counts.ts';
import type { RawRequest } from '../../../core/world/interleaving.ts';
import { document } from '../document.ts';
import { type Markup, markup, type Part } from '../markup.ts';
import { callSection, placeOf, sourceSection } from './calls.ts';
import { curlOf } from './curl.ts';

/** A finding of a search, without secrets. */
export interface ShownTrial {
  /** The test's name and file. */
  readonly test: string;
  /** Names the finding in one line. */
  readonly title: string;
  readonly anomaly: Pick<Anomaly, 'message' | 'stack'>;
  /** Absent if the trial has failed in another way than by its comparison, as by a crash. */
  readonly report: TrialReport | undefined;
  /** The HTTP requests of the test, by the numbers of their operations. */
  readonly requests: Readonly<Record<number, RawRequest | undefined>>;
  readonly replay: string | undefined;
  readonly facts: readonly (readonly [name: string, value: string])[];
}

/** Builds the page of one finding. `back` is the relative URL of the page that its header links to. */
export function trialPage(trial: ShownTrial, back?: string): string {
  return page(trial.title, trial.test, article(trial, 'finding', markup`<h1>${trial.title}</h1>`), back);
}

/** Builds the page that lists several findings, and then shows each. `notes` say what the search has covered. */
export function findingsPage(trials: readonly ShownTrial[], notes: readonly string[]): string {
  const tests = [...new Set(trials.map(({ test }) => test))];
  const subject = tests.length === 1 ? tests[0]! : counted(tests.length, 'test');
  return page(counted(trials.length, 'finding'), subject, findingsContent(trials, notes));
}

/** The content of `findingsPage`, without its frame, styles and script. */
export function findingsContent(trials: readonly ShownTrial[], notes: readonly string[]): Markup {
  const title = counted(trials.length, 'finding');
  const hasTests = trials.some(({ test }) => test !== trials[0]!.test);
  const entry = ({ title, report, test }: ShownTrial, i: number) => {
    const line = report && mainLineOf(report);
    const facts = [hasTests && test, report?.diagnosis?.name, line && placeOf(line)];
    return markup`<li><a href="#finding-${i + 1}">${title}</a><p class="facts">${facts.map((fact) => typeof fact === 'string' && markup`<span>${fact}</span>`)}</p></li>
`;
  };
  const articles = trials.map((trial, i) =>
    article(
      trial,
      `finding-${i + 1}`,
      markup`<h1><a class="soft" href="#top">${i + 1}.</a> ${trial.title}</h1>`,
    ),
  );
  const list = markup`<nav id="top"><h1>${title}</h1><ol class="findings">${trials.map(entry)}</ol>
${notes.map((note) => markup`<p class="soft">${note}</p>`)}</nav>`;
  return markup`${list}\n${articles}`;
}

function page(title: string, test: string, content: Part, back?: string): string {
  const brand =
    back === undefined
      ? markup`<b class="brand">Momus</b>`
      : markup`<a class="brand" href="${back}">Momus</a><a class="back-link" href="${back}">‹ Back</a>`;
  const body = markup`<header>${brand}<span class="title">${test}</span><span class="verdict wrong">✗ invalid</span></header>
<main>${content}</main>`;
  return document({ name: 'trial', title, body: body.text });
}

function article(trial: ShownTrial, anchor: string, heading: Markup): Markup {
  const { anomaly, report, replay, facts } = trial;
  const { stack = [] } = anomaly;
  const evidence =
    report === undefined
      ? stack.length > 0 &&
        markup`<pre class="source">${stack.map((line) => markup`<span>${line}</span>`)}</pre>`
      : [
          diagnosis(report),
          callSection(report, anchor),
          results(report),
          sourceSection(report, anchor),
          requests(trial, report),
        ];
  return markup`<article id="${anchor}">${heading}
<p class="message">${anomaly.message}</p>
${evidence}
<section><h2>Replay</h2>${replay !== undefined && command(replay)}
<p class="facts">${facts.map(([name, value]) => markup`<span>${name} ${value}</span>`)}</p></section></article>
`;
}

function diagnosis({ diagnosis }: TrialReport): Part {
  if (diagnosis === undefined) return undefined;
  const { name, explanation, remedy } = diagnosis;
  const withCode = explanation
    .split('`')
    .map((text, i) => (i % 2 === 0 ? text : markup`<code>${text}</code>`));
  return markup`<div class="diagnosis"><p><b class="accent">${capitalized(name)}.</b> ${withCode}</p>
<p><b>Usual fix.</b> ${remedy}</p></div>`;
}

function results(report: TrialReport): Markup {
  const { serial, actual } = report;
  const comparisons = differencesByRuns(report).map(
    ({ heading, differences }) =>
      markup`<p class="soft">${heading}</p><ul>${differences.map((text) => markup`<li><code>${text}</code></li>`)}</ul>`,
  );
  const column = (
    run: typeof actual,
  ) => markup`<div${run === actual && markup` class="actual"`}><h3>${capitalized(run.name)}</h3>
<dl>${run.responses.map(({ to, text }) => markup`<dt>${to}</dt><dd><code>${text}</code></dd>`)}</dl>
${run === actual && comparisons}</div>
`;
  return markup`<section><h2>Results</h2><div class="results">${[...serial, actual].map(column)}</div></section>`;
}

function requests(trial: ShownTrial, { operations }: TrialReport): Markup {
  const entries = operations.map(({ labels, number, text }) => {
    const request = trial.requests[number];
    return markup`<h3>${labels.join(' and ')} <span class="soft">operation ${number} of the test</span></h3>
${request === undefined ? markup`<p><code>${text}</code></p>` : command(curlOf(request))}`;
  });
  const hasCommands = operations.some(({ number }) => trial.requests[number] !== undefined);
  return markup`<section><h2>Requests</h2>${entries}
${hasCommands && markup`<p class="soft">The hosts and IDs are those of the test. Replace them and any redacted credentials to send the requests elsewhere.</p>`}</section>`;
}

function command(text: string): Markup {
  const lines = text.split('\n').map((line, i) => [i > 0 && markup`\n`, line]);
  return markup`<div class="copyable"><pre>${lines}</pre><button type="button" class="plain">Copy</button></div>`;
}
