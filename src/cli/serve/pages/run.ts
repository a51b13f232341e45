import { propertyOf } from '../../../../checkers/glossary/anomalies.ts';
import { counted, grouped } from '../../../core/text/counts.ts';
import { remarkLines } from '../../../report/blind-spots.ts';
import { headlineOf } from '../../../report/browser/format/headline.ts';
import { faultName } from '../../../report/browser/format/names.ts';
import { type Markup, markup, type Part } from '../../../report/html/markup.ts';
import { sentences } from '../../../report/judgement.ts';
import { sanitizeName } from '../../../report/layout.ts';
import { earlier, proofLines } from '../../../report/proof-table.ts';
import { type Check, comparedNothing, type Finding } from '../../../report/record/judged.ts';
import type { RunRecord } from '../../../report/record/record.ts';
import { command, frame, mark } from './frame.ts';

/** Renders the page of a run: the record that `momus show` prints, a link to its report, and the follow-up commands. */
export function runPage(store: string, id: string, record: RunRecord): string {
  const { valid, tested, findings, checks, commands, report, reason } = record;
  const verdict = valid === true ? 'valid' : valid === false ? 'invalid' : 'unknown';
  return frame(
    { title: id, store, root: '../' },
    markup`<p class="kicker">${mark(valid)} ${verdict}</p><h1>${id}</h1><p>${sentences(tested)}</p>
${reason !== undefined && markup`<p class="message">${sentences(reason)}</p>`}
${report !== undefined && markup`<p><a class="open" href="../runs/${encodeURIComponent(id)}/report">See what happened</a></p>`}`,
    findings.map(violation),
    markup`<section><h2>Next steps</h2>
${report === undefined && command('See what happened', `${commands.replay} --report`)}
${command('Run it again', commands.replay)}
${command('Find the moment at which it became inevitable', commands.why)}
${command('Find the smallest test that still fails', commands.shrink)}
${command('After a fix: the same test with more seeds', commands.confirm)}</section>`,
    markup`<section><h2>Checked</h2><ul class="checks">${checkLines(checks)}</ul>${remarks(record)}</section>`,
    Object.keys(record.output).length > 0 &&
      markup`<section><h2>Last output</h2>${outputs(record)}</section>`,
    markup`<section><h2>The run</h2><dl>${facts(record)}</dl></section>`,
  );
}

function violation(finding: Finding): Markup {
  const {
    checker,
    kind,
    key,
    keys = key === undefined ? [] : [key],
    meaning,
    message,
    stack,
    faults,
  } = finding;
  return markup`<section class="violation"><p class="kicker"><b>✗ ${sanitizeName(checker)}</b> found a violation${propertyOf(kind) === 'liveness' && ' of liveness'}</p>
<h2>${sanitizeName(headlineOf({ kind, keys: keys.map(String) }).join(''))}</h2>
<p class="message">${sentences(message)}</p>
${meaning !== undefined && markup`<p class="soft"><b>${kind}</b>: ${meaning}</p>`}
${finding.operations.length > 0 && operations(finding)}
${stack !== undefined && stack.length > 0 && markup`<pre>${stack.join('\n')}</pre>`}
${faults.length > 0 && markup`<p class="soft">Meanwhile: ${faults.map(({ kind: faultKind, text }) => `${faultName(faultKind)} ${text}`).join('; ')}</p>`}</section>`;
}

function operations(finding: Finding): Markup {
  const { lines, left: omitted } = proofLines(finding);
  const [head = [], ...rows] = lines;
  return markup`${omitted > 0 && markup`<p class="soft">${earlier(omitted)}</p>`}<div class="wide"><table class="proof">
<thead><tr>${head.map((name) => markup`<th>${name}</th>`)}</tr></thead>
<tbody>${rows.map((row) => markup`<tr>${row.map((cell) => markup`<td>${cell}</td>`)}</tr>`)}</tbody></table></div>`;
}

/** Renders a line for each checker's verdict. Passing checkers without remarks share one line. */
function checkLines(checks: readonly Check[]): Part {
  const described = checks.map((check) => ({ ...check, text: textOf(check) }));
  const silent = described.filter(
    ({ valid, compared, text }) => valid === true && text === '' && !comparedNothing({ valid, compared }),
  );
  return [
    ...described.filter((check) => !silent.includes(check)).map(checkLine),
    silent.length > 0 &&
      checkLine({ checker: silent.map(({ checker }) => checker).join(', '), valid: true, text: '' }),
  ];
}

function checkLine({
  checker,
  valid,
  compared,
  text,
}: Pick<Check, 'checker' | 'valid' | 'compared'> & { readonly text: string }): Markup {
  return markup`<li>${comparedNothing({ valid, compared }) ? '-' : mark(valid)} ${checker} <span class="soft">${text}</span></li>`;
}

function textOf({ found, vacuous, reason, notes = [] }: Check): string {
  const kinds = Object.entries(found).map(([kind, times]) => `${grouped(times)} ${sanitizeName(kind)}`);
  const parts = [
    ...(reason === undefined ? [] : [reason]),
    ...kinds,
    ...notes,
    ...vacuous.map((blindSpot) => `! ${blindSpot}`),
  ];
  return parts.join('; ');
}

function remarks({ acceptedBlindSpots: accepted, limits }: RunRecord): Part {
  return remarkLines({ accepted, limits }).map((line) => markup`<p class="soft">${line}</p>`);
}

function outputs({ output }: RunRecord): Part {
  return Object.entries(output).map(
    ([host, lines]) => markup`<p class="soft">${host}</p><pre>${lines.join('\n')}</pre>`,
  );
}

function facts({ seed, counts, folder, fingerprint, versions, model }: RunRecord): Part {
  const { operations: invoked = 0, ok = 0, fail = 0, info = 0, faults = 0 } = counts;
  const ended = `${grouped(ok)} ok, ${grouped(fail)} failed, ${grouped(info)} unknown`;
  const rows: readonly (readonly [string, string | undefined])[] = [
    ['seed', String(seed)],
    ['operations', invoked === 0 ? undefined : `${grouped(invoked)}: ${ended}`],
    ['faults', counted(faults, 'fault')],
    ['model', model],
    ['folder', folder],
    ['fingerprint', fingerprint],
    ['momus', versions?.momus],
    ['node', versions?.node],
  ];
  return rows.map(
    ([name, value]) => value !== undefined && markup`<div><dt>${name}</dt><dd>${value}</dd></div>`,
  );
}
