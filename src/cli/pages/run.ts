import { counted, grouped } from '../../core/text/counts.ts';
import type { Finding } from '../../findings/finding.ts';
import { remarkLines } from '../../report/blind-spots.ts';
import { type Markup, markup, type Part } from '../../report/html/markup.ts';
import { sentences } from '../../report/judgement.ts';
import { sanitizeName } from '../../report/layout.ts';
import { type Check, comparedNothing } from '../../report/record/judged.ts';
import type { RunRecord } from '../../report/record/record.ts';
import { findingName, needsOf } from '../reports/finding-list.ts';
import { MAX_NAME_LENGTH } from './campaign.ts';
import { command, facts, frame, link, mark, type Site, section } from './frame.ts';
import { lastOutput, trailSection, violation } from './violation.ts';

/** A finding of the campaign that has stored a run. */
export type FindingOfRun = readonly [campaign: string, finding: Finding];

/** Renders the page of a run: the record that `momus show` prints, its findings, a link to its report, and the follow-up commands. */
export function runPage(site: Site, record: RunRecord, findings: readonly FindingOfRun[]): string {
  const { run, valid, tested, checks, commands, reason } = record;
  const verdict = valid === true ? 'valid' : valid === false ? 'invalid' : 'unknown';
  const findingFacts = findings.flatMap(([campaign, finding]) => {
    const name = link(site.links.finding(campaign, finding.id), findingName(finding, MAX_NAME_LENGTH));
    return [
      ['finding', markup`<code>${finding.id}</code> ${name}, ${finding.status}`] as const,
      ...needsOf(finding),
    ];
  });
  return frame(
    site,
    { title: run! },
    markup`<section class="summary"><p class="kicker">${mark(valid)} ${verdict}</p><h1>${run}</h1><p>${sentences(tested)}</p>
${reason !== undefined && markup`<p class="message">${sentences(reason)}</p>`}
${facts(findingFacts)}${reportLink(site, record)}</section>`,
    record.findings.map(violation),
    trailSection(record),
    section(
      'Next steps',
      command('Run it again', commands.replay),
      command('Find the moment at which it became inevitable', commands.why),
      command('Find the smallest test that still fails', commands.shrink),
      command('After a fix: the same test with more seeds', commands.confirm),
    ),
    section('Checked', markup`<ul class="checks">${checkLines(checks)}</ul>`, remarks(record)),
    lastOutput(record),
    section('The run', runFacts(record)),
  );
}

/** Renders the link to a run's report, or the command that writes the report. */
export function reportLink({ links }: Site, { run, report, commands }: RunRecord): Part {
  return report === undefined
    ? command('Write the report, with the diagram and the logs', `${commands.replay} --report`)
    : markup`<p><a class="open" href="${links.report(run!)}">See the diagram and the logs</a></p>`;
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

function runFacts({ seed, counts, folder, fingerprint, versions, model }: RunRecord): Part {
  const { operations: invoked = 0, ok = 0, fail = 0, info = 0, faults = 0 } = counts;
  const ended = `${grouped(ok)} ok, ${grouped(fail)} failed, ${grouped(info)} unknown`;
  const rows: readonly (readonly [string, string | undefined])[] = [
    ['seed', String(seed)],
    ['operations', invoked === 0 ? undefined : `${grouped(invoked)}: ${ended}`],
    ['faults', counted(faults, 'fault')],
    ['model', model],
    ['directory', folder],
    ['fingerprint', fingerprint],
    ['momus', versions?.momus],
    ['node', versions?.node],
  ];
  return facts(rows);
}
