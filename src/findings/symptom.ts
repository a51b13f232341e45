import { dirname } from 'node:path';

import { withoutLogPrefix } from '../../checkers/any-run/log-prefix.ts';
import type { Anomaly, Verdict } from '../../checkers/checker.ts';
import { ANOMALIES, type AnomalyName } from '../../checkers/glossary/anomalies.ts';
import { type AnomalyKind, REFUTES, refutedBy } from '../../checkers/transactions/anomalies.ts';
import type { ConsistencyModel } from '../../checkers/transactions/models.ts';

import type { Outcome } from '../core/spec/outcome.ts';
import { own } from '../core/world/own.ts';
import { firstLine, located, normalized, withCodes, withoutData } from './messages.ts';
import { type SourceReader, sourceReader } from './top-frame.ts';

/** The visible effect of one bug in a run. Anomalies that are different views of the same defect share a symptom. */
export interface Symptom {
  /** Identifies the symptom across runs, seeds and releases. It contains no counterexample and no wording of a checker. */
  readonly key: string;
  /** The anomalies with this symptom. */
  readonly anomalies: readonly [Anomaly, ...Anomaly[]];
  /** The key of another symptom of the run that explains this one. */
  readonly follows?: string | undefined;
  /** If this symptom is a node's failed restarts, the key of the crash that preceded them. */
  readonly restartsAfter?: string | undefined;
}

/** Keys of the symptoms that span several kinds of anomalies. Which kind a bug produces depends mostly on the workload. */
export const LOSS = 'lost data';
export const STALENESS = 'stale data';
export const ISOLATION = 'isolation';
export const OUTAGE = 'outage';

/** The prefix of the key of a violated invariant. */
const INVARIANT = 'invariant ';

const LOSS_KINDS: ReadonlySet<string> = new Set([
  'lost',
  'lost-write',
  'lost-append',
  'lost-commit',
  'lost-update',
  'missing',
  'invisible-write',
  'incompatible-order',
  'divergence',
  'version-divergence',
  'unconverged',
  'revision-conflict',
  'wrong-version',
  'revision-gap',
] satisfies AnomalyName[]);

const STALE_KINDS: ReadonlySet<string> = new Set([
  'stale',
  'stale-read',
  'nonlinearizable',
  'false-mismatch',
  'revision-order',
] satisfies AnomalyName[]);

const FAILED_INTEGRITY: ReadonlySet<string> = new Set(['corrupt-state', 'diverged'] satisfies AnomalyName[]);

/** Anomaly kinds that each break one rule of a protocol, so that the kind alone identifies a bug. */
const SPECIFIC_KINDS =
  /^(hung-shutdown|watch-.*|early-progress|progress-order|wrong-previous|wrong-compaction|future-revision|lock-without-lease|lease-revived|livelock|forbidden-line|race|half-done|unhandled-conflict|(early|late)-expiry)$/;

/** The keys of symptoms in which a log has lost messages. */
const LOST_MESSAGES = /^(inconsistent-offsets|never-delivered)\b/;

/** The keys of symptoms that lost data can cause, but that other bugs cause too. */
const SIGNS_OF_LOSS = /^(stale data|isolation|diverged|failed-write-read|nonmonotonic-send|poll-skip)\b/;

/** The symptom by which findings are grouped. All outages are one symptom, and so is all lost data. */
export function broadKey(key: string): string {
  return LOST_MESSAGES.test(key) ? LOSS : /^(never-|unresponsive|no-progress)/.test(key) ? OUTAGE : key;
}

/** The broad keys of the findings that can explain a symptom, the most severe first. */
export function explainingKeys(key: string): string[] {
  return SIGNS_OF_LOSS.test(key) ? [LOSS, key] : [broadKey(key)];
}

/** The broad keys of the findings that cover a symptom without a replay. Broken isolation is more often a bug of its own than a loss. */
export function coveringKeys(key: string): string[] {
  return key === ISOLATION ? [key] : explainingKeys(key);
}

/** Whether a symptom alone identifies a bug, as the message of a crash does. Otherwise the faults that it needs are part of its identity. */
export function isSpecific(key: string, kind: string): boolean {
  return (
    !key.startsWith(INVARIANT) &&
    (kind === 'crashed' || kind === 'corrupt-state' || SPECIFIC_KINDS.test(kind))
  );
}

/** The symptoms of an invalid run, each once, in the order of its verdicts. */
export function symptomsOf({ spec, verdicts }: Pick<Outcome, 'spec' | 'verdicts'>): Symptom[] {
  const found = new Map<string, { key: string; anomalies: [Anomaly, ...Anomaly[]]; isLiveness: boolean }>();
  const sourceLine = sourceReader(dirname(spec.system));
  for (const verdict of verdicts)
    for (const anomaly of violationsOf(verdict)) {
      const key = keyOf(anomaly, verdict, sourceLine);
      const isLiveness = verdict.property === 'liveness';
      if (found.has(key)) found.get(key)!.anomalies.push(anomaly);
      else found.set(key, { key, anomalies: [anomaly], isLiveness });
    }
  const crashes = [...found.values()].filter(({ anomalies }) => anomalies[0].kind === 'crashed');
  const timesOf = ({ anomalies }: Pick<Symptom, 'anomalies'>) =>
    Math.max(...anomalies.map(({ times = 1 }) => times));
  const [crash] = crashes.toSorted((a, b) => timesOf(b) - timesOf(a));
  const firstOf = (broad: string) => [...found.keys()].find((key) => broadKey(key) === broad);
  const loss = found.has(LOSS) ? LOSS : firstOf(LOSS);
  const corruption = [...found.values()].find(({ anomalies }) =>
    FAILED_INTEGRITY.has(anomalies[0].kind),
  )?.key;
  return [...found.values()].map(({ isLiveness, ...symptom }) => {
    const {
      key,
      anomalies: [anomaly],
    } = symptom;
    if (crash !== undefined && (isLiveness || anomaly.kind === 'failed'))
      return { ...symptom, follows: crash.key };
    const isRestart = symptom.anomalies.every(({ restartAfter }) => restartAfter !== undefined);
    const origin =
      isRestart &&
      crashes.find(({ anomalies }) => anomalies.some(({ ops }) => ops[0] === anomaly.restartAfter));
    if (origin) return { ...symptom, restartsAfter: origin.key };
    // Once replicas have lost data or diverged, reads, transactions, watches, integrity checks and procedures all show it.
    const showsLoss =
      explainingKeys(key).includes(LOSS) || /^watch-|^corrupt-state$|-stuck$/.test(anomaly.kind);
    // Transactions that have no serial order have no order in real time either.
    if (key === STALENESS && loss === undefined && anomaly.kind in REFUTES && found.has(ISOLATION))
      return { ...symptom, follows: ISOLATION };
    // A system that has lost its data may serve nothing any more.
    const follows =
      broadKey(key) === OUTAGE ? (loss ?? corruption ?? firstOf(OUTAGE)) : showsLoss ? loss : undefined;
    return follows === undefined || follows === key ? symptom : { ...symptom, follows };
  });
}

/** Returns the anomalies that violate a verdict's property. A transactional verdict also lists anomalies that its model permits. */
export function violationsOf({ valid, anomalies, details }: Verdict): readonly Anomaly[] {
  if (valid !== false) return [];
  const model = modelOf(details);
  return anomalies.filter(
    ({ kind }) => model === undefined || !(kind in REFUTES) || refutedBy(kind as AnomalyKind).has(model),
  );
}

function modelOf(details: Verdict['details']): ConsistencyModel | undefined {
  return (details as { readonly model?: ConsistencyModel } | undefined)?.model;
}

/** The key of an anomaly's symptom. For a failed assertion, it lacks the text of the source line. */
export function symptomKeyOf(anomaly: Anomaly, verdict: Verdict): string {
  return keyOf(anomaly, verdict, () => '');
}

/** Whether a symptom may have the finding ID of an anomaly of this kind. That also depends on details of both runs. */
export function mayShareFinding(key: string, kind: string): boolean {
  if (key === ISOLATION) return kind in REFUTES;
  return (key === LOSS || key === STALENESS) && (LOSS_KINDS.has(kind) || isStaleKind(kind));
}

export function isStaleKind(kind: string): boolean {
  return STALE_KINDS.has(kind) || kind.endsWith('-realtime');
}

function keyOf(anomaly: Anomaly, verdict: Verdict, sourceLine: SourceReader): string {
  const { kind, subtype, conflict, error = '', at } = anomaly;
  if (verdict.checker === 'promises') return `${INVARIANT}${kind}`;
  if (kind === 'crashed') return `crashed ${withCodes(located(withoutData(error), at))}${placeOf(anomaly)}`;
  if (kind === 'failed') {
    // Assertions often share a message, and line numbers change. The text of the failing line distinguishes them.
    const message = normalized(located(error.replace(/"[^"]*"|'[^']*'/g, '""'), at));
    return `failed ${message} ${sourceLine(at).replace(/\s+/g, '')}`;
  }
  const name = subtype === undefined ? kind : `${kind} ${subtype}`;
  // The description identifies the disagreement, without the positions that follow it.
  if (kind === 'diverged') return `${name} ${normalized(error.split(/[;:] /)[0]!)}`;
  return familyOf(anomaly, verdict) ?? (conflict === undefined ? name : `${name} on ${conflict}`);
}

/**
 * Describes an anomaly of a symptom. It quotes the system or the test if they have said what is wrong. For a counterexample, which differs
 * in each run, it gives the anomaly's definition.
 */
export function summaryOf({ key }: Symptom, anomaly: Anomaly): { summary: string; isQuoted?: true } {
  const { kind, subtype, message, error, at } = anomaly;
  if (kind === 'crashed') {
    const line = firstLine(error ?? '');
    // An exit has no source location, and its error is the name of the process and a log line.
    const title = at === undefined ? withoutLogPrefix(line, /^.*?: /.exec(line)?.[0]) : located(line, at);
    return { summary: title + placeOf(anomaly), isQuoted: true };
  }
  if (kind === 'failed' || key.startsWith(INVARIANT)) return { summary: firstLine(message) };
  if (error !== undefined) return { summary: message, isQuoted: true };
  const definition = own(ANOMALIES as Readonly<Record<string, string>>, kind) ?? firstLine(message);
  return { summary: subtype === undefined ? definition : `${definition} (${subtype})` };
}

/** The frames of a crash without a message. They are not normalized: in a stripped program, only their numbers differ. */
export function placeOf({ frames = [] }: Anomaly): string {
  return frames.length === 0 ? '' : ` in ${frames.join(' < ')}`;
}

function familyOf({ kind, loss }: Anomaly, { details }: Verdict): string | undefined {
  const model = modelOf(details);
  if (kind in REFUTES && model !== undefined && kind !== 'incompatible-order') {
    // The order of a session is part of the real-time order.
    const isLate = refutedBy('G0-realtime').has(model) && !refutedBy(kind as AnomalyKind).has('serializable');
    return isLate || kind.endsWith('-realtime') ? STALENESS : ISOLATION;
  }
  if (loss !== undefined || LOSS_KINDS.has(kind)) return LOSS;
  return STALE_KINDS.has(kind) ? STALENESS : undefined;
}
