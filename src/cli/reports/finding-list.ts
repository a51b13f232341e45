import { printable } from '../../../histories/text/printable.ts';
import { counted } from '../../core/text/counts.ts';
import { isWrongData } from '../../findings/cause.ts';
import type { Entry } from '../../findings/entry.ts';
import type { Finding } from '../../findings/finding.ts';
import { isCertain } from '../../findings/gate.ts';
import { quotationKey } from '../../findings/messages.ts';
import { broadKey } from '../../findings/symptom.ts';
import { TRAITS, type Trait } from '../../findings/traits.ts';
import type { Pointer } from '../../report/judged-run.ts';
import { cut, sanitizeName, table, wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import { REQUESTS_LOG } from '../../search/native/protocol.ts';

/** Maximum number of findings listed per section. Wrong data is listed in any case. */
export const MAX_FINDINGS = 20;

/** The width to which the error of a failed restart is cut. */
const MAX_RESTART_ERROR = 160;

/** More files with lost data say nothing about the cause. */
const MAX_FILES = 3;

/** The findings of a campaign, with what the reports need to know about them. */
export interface FindingReport {
  readonly findings: readonly Finding[];
  /** Known findings that no run has shown. */
  readonly unseen: readonly Entry[];
  /** The servers with their versions. */
  readonly versions?: readonly string[] | undefined;
  /** The command that accepts the new findings. */
  readonly accept?: string | undefined;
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
  if (fastest.origin === 'series') return 'replay of an earlier failure';
  return fastest.origin === 'probe' ? 'failover probe' : `seed ${fastest.seed}`;
}

/** Says how often a finding has occurred: `3 of 8 runs`. */
export function frequencyOf({ count, isProbeOnly, isReplayOnly, fastest }: Finding, runs: number): string {
  if (isProbeOnly) return 'only in a failover probe';
  if (isReplayOnly) return 'only in a replay';
  return count === 1 && fastest.origin === 'extra'
    ? 'only in an extra run'
    : `${Math.min(count, runs)} of ${counted(runs, 'run')}`;
}

const ORIGINS = {
  extra: 'in an extra run: a trial of a search or of a reduction',
  probe: 'in an extra run that pauses nodes to measure the failover time',
  series: 'in the replay of an earlier failure',
} as const;

const REDUCTION_TEXTS = {
  none: 'not reduced',
  unfinished: 'reduction unfinished',
  inconclusive: 'too rare to know which are needed',
} as const;

/**
 * Describes the faults that a finding needs: `['needs', 'kill, partition']`. If no reduction has shown that, lists the
 * faults that preceded the finding.
 */
export function needsOf({ status, valid, kinds, needs, isReduced, reduction, fastest }: Finding): Pointer[] {
  if (valid !== false) return [];
  // The kills and restarts of a native run are steps of its client.
  if (needs.length === 0 && fastest.native?.failure) return [['needs', `only the steps in ${REQUESTS_LOG}`]];
  if (needs.length === 0) return [['needs', kinds[0] === 'half-done' ? 'an interrupted call' : 'no fault']];
  if (isReduced) return [['needs', needs.join(', ')]];
  if (status !== 'new' && reduction === undefined) return [['after', needs.join(', ')]];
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
  messages: 'message',
  differences: 'difference',
  requests: 'request',
  tests: 'test',
  after: 'after',
  lost: 'lost',
};

/** Describes what a finding has shown beyond its entry in the known-findings file. */
export function untriagedTraitsOf({ id, untriaged }: Finding): string[] {
  return TRAITS.flatMap((name) =>
    (untriaged?.[name] ?? []).map(
      (value) => `${TRAIT_LABELS[name]} ${value}, which the entry ${id} does not list`,
    ),
  );
}

/** Names the entries that have the symptom of a new finding, and says how they differ. */
export function resemblancesOf({ resembles = [] }: Finding): string[] {
  return resembles.map((text) => printable(`resembles the entry ${text}`));
}

/** Describes the published bugs that a finding resembles. */
export function upstreamBugsOf({ upstream = [] }: Finding): string[] {
  return upstream.map(({ about, link, fixedIn }) =>
    printable(`resembles ${link} (${fixedIn === undefined ? 'not fixed' : `fixed in ${fixedIn}`}): ${about}`),
  );
}

/** Returns the labelled facts that are printed below a finding's name and summary. */
export function factsOf(finding: Finding, { pointersOf }: Pick<FindingReport, 'pointersOf'>): Pointer[] {
  const { status, reference, kinds, valid, fastest, untriaged, files = [] } = finding;
  const fact = (isShown: unknown, name: string, text = ''): Pointer[] => (isShown ? [[name, text]] : []);
  return [
    ...(finding.failedRestarts ?? []).map(
      (error): Pointer => ['then', `restarts fail: ${cut(printable(error), MAX_RESTART_ERROR)}`],
    ),
    ...needsOf(finding),
    ...fact(
      files.length > 0 && files.length <= MAX_FILES,
      'lost',
      `unsynced data of ${printable(files.join(', '))}`,
    ),
    ...upstreamBugsOf(finding).map((text): Pointer => ['upstream', text]),
    ...fact(valid === false && kinds.length > 1, 'also', kinds.slice(1).join(', ')),
    ...(untriaged === undefined ? traitFacts(finding) : []),
    ...untriagedTraitsOf(finding).map((text): Pointer => ['new', text]),
    ...resemblancesOf(finding).map((text): Pointer => ['new', text]),
    ...fact(fastest.origin, 'seen', fastest.origin && ORIGINS[fastest.origin]),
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

/** Groups the findings that usually are one bug under several sets of parameters: they quote the same evidence, or need the same. */
function byLikelyBug(findings: readonly Finding[]): Finding[][] {
  const groups = new Map<string, Finding[]>();
  for (const finding of findings.flatMap((one) => one.byFrame ?? one)) {
    const { id, system, bugs, summary, symptom, isQuoted, traits, faultClass, settings } = finding;
    const cause = faultClass && [finding.subject.split(' (')[0], broadKey(symptom), faultClass, settings];
    const key = JSON.stringify([
      system,
      bugs,
      isQuoted && !cause ? [quotationKey(summary), traits.frames] : (cause ?? id),
    ]);
    groups.set(key, [...(groups.get(key) ?? []), finding]);
  }
  return [...groups.values()].map((group) =>
    group.toSorted((a, b) => Number(b.isReduced) - Number(a.isReduced)),
  );
}

/** The numbers of findings by status. Every format counts IDs, however it groups them. */
export function countsByStatus({
  findings,
}: Pick<FindingReport, 'findings'>): Record<Finding['status'], number> {
  const counts = { new: 0, known: 0, documented: 0 };
  for (const { status } of findings) counts[status]++;
  return counts;
}

/** Formats these numbers: `findings in etcd 3.5.21: 2 new, 1 known, 0 documented`. */
export function findingTotals(report: FindingReport): string {
  const { hasKnown, versions = [] } = report;
  const counts = Object.entries(countsByStatus(report)).filter(([status]) => hasKnown || status !== 'known');
  const subject = versions.length > 0 ? ` in ${printable(versions.join(', '))}` : '';
  return `findings${subject}: ${counts.map(([status, count]) => `${count} ${status}`).join(', ')}`;
}

/** Formats new findings and documented weaknesses in full, then one line for each known finding, seen or not, and then their numbers. */
export function findingList(report: FindingReport, style: Style): string {
  const { findings, unseen, hasKnown, runs } = report;
  const { paint, width } = style;
  const withStatus = (status: Finding['status']) => findings.filter((finding) => finding.status === status);
  const line = (id: string, text: string, note = '') =>
    cut(`  ${id}  ${sanitizeName(text)}${note && `: ${sanitizeName(note)}`}`, width);
  const section = (title: string, items: readonly string[], separator: string, most = MAX_FINDINGS) => {
    const rest =
      items.length > most ? [paint.dim(`  and ${items.length - most} more; --json lists all`)] : [];
    return items.length === 0
      ? []
      : [`${paint.bold(title)}\n${[...items.slice(0, most), ...rest].join(separator)}`];
  };
  // The findings begin with wrong data.
  const limitFor = (listed: readonly Finding[]) =>
    Math.max(
      MAX_FINDINGS,
      listed.findLastIndex(({ valid, kinds }) => valid === false && isWrongData({ kind: kinds[0]! })) + 1,
    );
  const inFull = (title: string, status: Finding['status']) => {
    const groups = byLikelyBug(withStatus(status));
    const entries = groups.map(([first, ...others]) => entry(first!, others, report, style));
    return section(title, entries, '\n\n', limitFor(groups.map(([first]) => first!)));
  };
  const known = withStatus('known');
  const knownLines = known.map((one) =>
    line(
      one.id,
      `${findingName(one, width / 2)}, ${counted(one.count, 'run')}${one.isUndecided ? ', undecided' : ''}`,
      one.reference,
    ),
  );
  const unseenLines = unseen.map(({ id, finding, reason, link }) =>
    line(id, finding ?? reason ?? link ?? ''),
  );
  const totals = [
    findingTotals(report),
    ...(report.accept && findings.some((one) => isCertain(one) && one.status === 'new')
      ? [paint.dim(wrap(`To fail only on other findings: ${report.accept}`, width, '  '))]
      : []),
    ...(known.some(({ faultClass }) => faultClass)
      ? [
          paint.dim(
            wrap('A known finding hides another bug with the same symptom and evidence.', width, '  '),
          ),
        ]
      : []),
  ];
  return [
    ...inFull(hasKnown ? 'new findings' : 'findings', 'new'),
    ...inFull('documented weaknesses', 'documented'),
    ...section('known findings', knownLines, '\n', limitFor(known)),
    ...section(`known findings not seen in ${counted(runs, 'run')}`, unseenLines, '\n'),
    ...(findings.length > 0 ? [totals.join('\n')] : []),
  ].join('\n\n');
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
    `    the same ${other.isQuoted ? 'evidence' : 'cause'}: ${other.id}  ${findingName(other, width / 2)}, ${counted(other.count, 'run')}`,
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
