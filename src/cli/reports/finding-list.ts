import { printable } from '../../../histories/text/printable.ts';
import { counted } from '../../core/text/counts.ts';
import type { Pointer } from '../../report/judged-run.ts';
import { cut, sanitizeName, table, wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import { REQUESTS_LOG } from '../../search/campaign/native/protocol.ts';
import { isWrongData } from '../../search/findings/causes.ts';
import type { Finding } from '../../search/findings/findings.ts';
import type { KnownFinding } from '../../search/findings/known-findings.ts';
import { evidenceKey } from '../../search/findings/symptoms.ts';
import { TRAITS, type Trait } from '../../search/findings/traits.ts';

/** Maximum number of findings listed per section. */
export const MAX_FINDINGS = 20;

/** The width to which the error of a failed restart is cut. */
const MAX_RESTART_ERROR = 160;

/** The findings of a campaign, with what the reports need to know about them. */
export interface FindingReport {
  readonly findings: readonly Finding[];
  /** Known findings that no run has shown. */
  readonly unseen: readonly KnownFinding[];
  /** Whether the campaign has a known-findings file. */
  readonly hasKnown: boolean;
  readonly runs: number;
  /** Returns the command that replays a finding's smallest run, and the path of its report if there is one. */
  pointersOf(finding: Finding): Pointer[];
}

/** Formats the name of a finding: `stale-read in raft with stale-leader-read`. */
export function findingName({ subject, kinds, valid, fastest }: Finding, width: number): string {
  return `${cut(`${valid === 'crashed' ? 'crash: ' : fastest.isUnconfirmed ? 'unconfirmed ' : ''}${kinds[0]}`, width)} in ${sanitizeName(subject)}`;
}

/** Names the fastest run of a finding: `seed 22`. */
export function originOf({ fastest }: Finding): string {
  return fastest.isProbe ? 'failover probe' : `seed ${fastest.seed}`;
}

/** Says how often a finding has occurred: `3 of 8 runs`. */
export function frequencyOf({ count, isProbeOnly }: Finding, runs: number): string {
  return isProbeOnly ? 'only in a failover probe' : `${count} of ${counted(runs, 'run')}`;
}

/** Whether a finding is a confirmed violation that resembles no known finding. */
export function isCertain({ valid, resembles, fastest }: Finding): boolean {
  return valid === false && resembles === undefined && !fastest.isUnconfirmed;
}

/** Whether a finding makes the campaign fail. Without a known-findings file, every finding does. */
export function isFailing({ status }: Finding, hasKnown: boolean): boolean {
  return !hasKnown || status === 'new';
}

const REDUCTION_TEXTS = {
  none: 'not reduced',
  unfinished: 'reduction unfinished',
  inconclusive: 'too rare to know which are needed',
} as const;

/**
 * Describes the faults that a finding needs: `['needs', 'kill, partition']`. If no reduction has shown that, lists the
 * faults that preceded the finding.
 */
export function needsOf({ valid, kinds, needs, isReduced, reduction, fastest }: Finding): Pointer[] {
  if (valid !== false) return [];
  // The kills and restarts of a native run are steps of its client.
  if (needs.length === 0 && fastest.native?.failure) return [['needs', `only the steps in ${REQUESTS_LOG}`]];
  if (needs.length === 0) return [['needs', kinds[0] === 'half-done' ? 'an interrupted call' : 'no fault']];
  if (isReduced) return [['needs', needs.join(', ')]];
  return [['after', `${needs.join(', ')} (${REDUCTION_TEXTS[reduction ?? 'none']})`]];
}

/** The evidence to print below a finding's name: its summary, or else the error or reason that the name had to truncate. */
export function evidenceOf({ summary, kinds }: Finding, nameWidth: number): string {
  return summary !== '' || cut(`crash: ${kinds[0]}`, nameWidth) === `crash: ${kinds[0]}`
    ? summary
    : kinds[0]!;
}

const TRAIT_LABELS: Readonly<Record<Trait, string>> = {
  kinds: 'anomaly',
  frames: 'frame',
  errors: 'error',
  differences: 'difference',
  requests: 'request',
  tests: 'test',
};

/** Describes what a finding has shown beyond its entry in the known-findings file. */
export function untriagedTraitsOf({ id, untriaged }: Finding): string[] {
  return TRAITS.flatMap((name) =>
    (untriaged?.[name] ?? []).map(
      (value) => `${TRAIT_LABELS[name]} ${value}, which the entry ${id} does not list`,
    ),
  );
}

/** Returns the labelled facts that are printed below a finding's name and summary. */
export function factsOf(finding: Finding, { pointersOf }: Pick<FindingReport, 'pointersOf'>): Pointer[] {
  const { status, reference, kinds, valid, resembles, fastest, untriaged, unreducedRun } = finding;
  const fact = (isShown: unknown, name: string, text = ''): Pointer[] => (isShown ? [[name, text]] : []);
  return [
    ...(finding.failedRestarts ?? []).map(
      (error): Pointer => ['then', `restarts fail: ${cut(printable(error), MAX_RESTART_ERROR)}`],
    ),
    ...needsOf(finding),
    ...fact(valid === false && kinds.length > 1, 'also', kinds.slice(1).join(', ')),
    ...(untriaged === undefined ? traitFacts(finding) : []),
    ...untriagedTraitsOf(finding).map((text): Pointer => ['new', text]),
    ...fact(
      resembles,
      'unsure',
      `may be the known finding ${resembles}, but no reduction has confirmed that`,
    ),
    ...fact(
      unreducedRun,
      'unsure',
      `${unreducedRun} is counted here, but was not reduced and may be another bug`,
    ),
    ...fact(
      fastest.isTrial,
      'seen',
      fastest.isProbe
        ? 'in an extra run that pauses nodes to measure the failover time'
        : 'in an extra run: a trial of a search or of a reduction',
    ),
    ...fact(reference !== undefined, status === 'known' ? 'reason' : 'source', reference),
    ...pointersOf(finding),
  ];
}

/** The traits that `--update-known` would record, except those that the finding's name shows. */
function traitFacts({ traits: { frames = [], errors = [], requests = [], tests = [] } }: Finding): Pointer[] {
  const lists = [
    ['frames', frames],
    ['errors', errors],
    ['requests', requests],
    ['tests', tests.length > 1 ? tests : []],
  ] as const;
  return lists.flatMap(([name, values]) => values.map((value): Pointer => [TRAIT_LABELS[name], value]));
}

/** Whether a finding's ID may depend on faults that it does not need. */
function isProvisional({ valid, isReduced, needs }: Finding): boolean {
  return valid === false && !isReduced && needs.length > 0;
}

/**
 * Groups the findings that usually are one bug, under other parameters or faults: those that quote the same evidence from one system,
 * and each unreduced outage with another that has its symptom and no further fault. Wrong data has too few symptoms for that.
 */
function byLikelyBug(findings: readonly Finding[]): Finding[][] {
  const leaders = findings
    .filter(({ isQuoted }) => !isQuoted)
    .sort((a, b) => Number(isProvisional(a)) - Number(isProvisional(b)) || a.needs.length - b.needs.length);
  const leaderOf = (finding: Finding) =>
    isProvisional(finding) && finding.status === 'new' && !isWrongData({ kind: finding.kinds[0]! })
      ? leaders.find(
          ({ subject, symptom, needs }) =>
            subject === finding.subject &&
            symptom === finding.symptom &&
            needs.every((name) => finding.needs.includes(name)),
        )!
      : finding;
  const groups = new Map<string, Finding[]>();
  for (const finding of findings.flatMap((one) => one.byFrame ?? one)) {
    const { system, bugs, summary, isQuoted, traits } = finding;
    const key = isQuoted
      ? JSON.stringify([system, bugs, evidenceKey(summary), traits.frames])
      : leaderOf(finding).id;
    groups.set(key, [...(groups.get(key) ?? []), finding]);
  }
  // A reduced finding says best what the bug needs.
  return [...groups.values()].map((group) =>
    group.toSorted(
      (a, b) => Number(isProvisional(a)) - Number(isProvisional(b)) || a.needs.length - b.needs.length,
    ),
  );
}

/** The number of entries that these findings have in a list. */
export function countEntries(findings: readonly Finding[]): number {
  return byLikelyBug(findings).length;
}

/** Formats new findings and documented weaknesses in full, then one line for each known finding, seen or not. */
export function findingList(report: FindingReport, style: Style): string {
  const { findings, unseen, hasKnown, runs } = report;
  const { paint, width } = style;
  const withStatus = (status: Finding['status']) => findings.filter((finding) => finding.status === status);
  const entries = (status: Finding['status']) =>
    byLikelyBug(withStatus(status)).map(([first, ...others]) => entry(first!, others, report, style));
  const line = (id: string, text: string, note = '') =>
    cut(`  ${id}  ${sanitizeName(text)}${note && `: ${sanitizeName(note)}`}`, width);
  const knownLines = withStatus('known').map((finding) =>
    line(
      finding.id,
      `${findingName(finding, width / 2)}, ${counted(finding.count, 'run')}`,
      finding.reference,
    ),
  );
  const sections: readonly (readonly [title: string, items: readonly string[], separator: string])[] = [
    [hasKnown ? 'new findings' : 'findings', entries('new'), '\n\n'],
    ['documented weaknesses', entries('documented'), '\n\n'],
    ['known findings', knownLines, '\n'],
    [
      `known findings not seen in ${counted(runs, 'run')}`,
      unseen.map(({ id, finding, reason, link }) => line(id, finding ?? reason ?? link ?? '')),
      '\n',
    ],
  ];
  return sections
    .filter(([, items]) => items.length > 0)
    .map(([title, items, separator]) => {
      const omitted = items.length - MAX_FINDINGS;
      const rest = omitted > 0 ? [paint.dim(`  and ${omitted} more; --json lists all`)] : [];
      return `${paint.bold(title)}\n${[...items.slice(0, MAX_FINDINGS), ...rest].join(separator)}`;
    })
    .join('\n\n');
}

function entry(
  finding: Finding,
  others: readonly Finding[],
  report: FindingReport,
  { paint, width }: Style,
): string {
  const { id, status, valid } = finding;
  const color = status === 'new' && valid !== 'unknown' ? paint.red : paint.yellow;
  const title = `${id}  ${color(findingName(finding, width / 2))}, ${frequencyOf(finding, report.runs)}`;
  const evidenceLines = (one: Finding, indent: string) => {
    const evidence = evidenceOf(one, width / 2);
    return evidence === '' ? [] : [wrap(printable(evidence), width, indent)];
  };
  const rowsOf = (facts: readonly Pointer[]) => facts.map(([name, text]) => [paint.dim(name), text]);
  const otherEntry = (other: Finding) => [
    `    the same ${other.isQuoted ? 'evidence' : 'symptom'}: ${other.id}  ${findingName(other, width / 2)}, ${counted(other.count, 'run')}`,
    ...(other.isQuoted || other.summary === finding.summary ? [] : evidenceLines(other, '      ')),
    table(rowsOf(factsOf(other, report)), '      '),
  ];
  return [
    `  ${title}`,
    ...evidenceLines(finding, '    '),
    table(rowsOf(factsOf(finding, report)), '    '),
    ...others.flatMap(otherEntry),
  ].join('\n');
}

/** Formats one line for each finding, for a campaign in which failures are expected. */
export function findingTable({ findings, pointersOf }: FindingReport, { paint, width }: Style): string {
  if (findings.length === 0) return '';
  const rows = findings
    .slice(0, MAX_FINDINGS)
    .map((finding) => [`  ${finding.count}`, findingName(finding, width / 2), pointersOf(finding)[0]![1]]);
  const head = ['  runs', 'findings', 'replay of the fastest'].map((name) => paint.dim(name));
  const omitted = findings.length - rows.length;
  return `${table([head, ...rows])}${omitted > 0 ? `\n  ${paint.dim(`and ${omitted} more; --json lists all`)}` : ''}`;
}
