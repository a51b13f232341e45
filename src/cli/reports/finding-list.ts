import { counted } from '../../core/text/counts.ts';
import type { Pointer } from '../../report/judged-run.ts';
import { cut, nameText, table, wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { Finding } from '../../run/campaign/findings/findings.ts';
import type { KnownFinding } from '../../run/campaign/findings/known-findings.ts';

/** Maximum number of findings listed per section. */
export const MAX_FINDINGS = 20;

/** The findings of a campaign, with what the reports need to know about them. */
export interface FindingReport {
  readonly findings: readonly Finding[];
  /** Known findings that no run has shown. */
  readonly unseen: readonly KnownFinding[];
  /** Whether the campaign has a known-findings file. */
  readonly hasKnown: boolean;
  readonly runs: number;
  /** The command that replays a finding's smallest run, and its report if there is one. */
  pointersOf(finding: Finding): Pointer[];
}

/** The display name of a finding: `stale-read in raft with stale-leader-read`. */
export function findingName({ subject, kinds, valid }: Finding, width: number): string {
  return `${cut(`${valid === 'crashed' ? 'crash: ' : ''}${kinds[0]}`, width)} in ${nameText(subject)}`;
}

/** Whether a finding makes the campaign fail. Without a known-findings file, every finding does. */
export function isFailing({ status }: Finding, hasKnown: boolean): boolean {
  return !hasKnown || status === 'new';
}

/** The faults of a finding: `['needs', 'kill, partition']`. Without a reduction they are only the faults that preceded it. */
export function needsOf({ valid, needs, isReduced }: Finding): Pointer[] {
  if (valid !== false) return [];
  if (needs.length === 0) return [['needs', 'no fault']];
  return [isReduced ? ['needs', needs.join(', ')] : ['after', `${needs.join(', ')} (not reduced)`]];
}

/** The facts about a finding below its name and summary. */
export function factsOf(finding: Finding, { pointersOf }: Pick<FindingReport, 'pointersOf'>): Pointer[] {
  const { status, reference, kinds, valid } = finding;
  return [
    ...needsOf(finding),
    ...(valid === false && kinds.length > 1 ? [['also', kinds.slice(1).join(', ')] as const] : []),
    ...(reference === undefined ? [] : [[status === 'known' ? 'reason' : 'source', reference] as const]),
    ...pointersOf(finding),
  ];
}

/** New findings in full, then documented weaknesses, then a line for each known finding and each that was not seen. */
export function findingList(report: FindingReport, style: Style): string {
  const { findings, unseen, hasKnown, runs } = report;
  const { paint, width } = style;
  const having = (status: Finding['status']) => findings.filter((finding) => finding.status === status);
  const entries = (status: Finding['status']) =>
    having(status).map((finding) => entry(finding, report, style));
  const line = (id: string, what: string, why = '') =>
    cut(`  ${id}  ${nameText(what)}${why && `: ${nameText(why)}`}`, width);
  const known = having('known').map((one) =>
    line(one.id, `${findingName(one, width / 2)}, ${counted(one.count, 'run')}`, one.reference),
  );
  const sections: readonly (readonly [title: string, items: readonly string[], separator: string])[] = [
    [hasKnown ? 'new findings' : 'findings', entries('new'), '\n\n'],
    ['documented weaknesses', entries('documented'), '\n\n'],
    ['known findings', known, '\n'],
    [
      `known findings not seen in ${counted(runs, 'run')}`,
      unseen.map(({ id, finding, reason, link }) => line(id, finding ?? reason ?? link ?? '')),
      '\n',
    ],
  ];
  return sections
    .filter(([, items]) => items.length > 0)
    .map(([title, items, separator]) => {
      const more = items.length - MAX_FINDINGS;
      const rest = more > 0 ? [paint.dim(`  and ${more} more; --json lists all`)] : [];
      return `${paint.bold(title)}\n${[...items.slice(0, MAX_FINDINGS), ...rest].join(separator)}`;
    })
    .join('\n\n');
}

function entry(finding: Finding, report: FindingReport, { paint, width }: Style): string {
  const { id, count, summary, status, valid } = finding;
  const color = status === 'new' && valid !== 'unknown' ? paint.red : paint.yellow;
  const title = `${id}  ${color(findingName(finding, width / 2))}, ${count} of ${counted(report.runs, 'run')}`;
  const facts = factsOf(finding, report).map(([name, what]) => [paint.dim(name), nameText(what)]);
  return [
    `  ${title}`,
    ...(summary === '' ? [] : [wrap(nameText(summary), width, '    ')]),
    table(facts, '    '),
  ].join('\n');
}

/** One line for each finding, for a campaign in which failures are expected. */
export function findingTable({ findings, pointersOf }: FindingReport, { paint, width }: Style): string {
  if (findings.length === 0) return '';
  const rows = findings
    .slice(0, MAX_FINDINGS)
    .map((finding) => [`  ${finding.count}`, findingName(finding, width / 2), pointersOf(finding)[0]![1]]);
  const head = ['  runs', 'findings', 'replay of the fastest'].map((name) => paint.dim(name));
  const more = findings.length - rows.length;
  return `${table([head, ...rows])}${more > 0 ? `\n  ${paint.dim(`and ${more} more; --json lists all`)}` : ''}`;
}
