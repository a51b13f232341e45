import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

import type { Anomaly, Verdict } from '../../../../checkers/checker.ts';
import { ANOMALIES, type AnomalyName } from '../../../../checkers/glossary/anomalies.ts';
import { type AnomalyKind, REFUTES, refutedBy } from '../../../../checkers/transactions/anomalies.ts';
import type { ConsistencyModel } from '../../../../checkers/transactions/models.ts';

import type { Outcome } from '../../../core/spec/outcome.ts';
import { own } from '../../../core/world/own.ts';

/** The visible effect of one bug in a run. Anomalies that are different views of the same defect share a symptom. */
export interface Symptom {
  /** Identifies the symptom across runs, seeds and releases. It contains no counterexample and no wording of a checker. */
  readonly key: string;
  /** Whether the symptom alone identifies a bug, as the message of a crash does. Otherwise the faults that it needs are part of the identity. */
  readonly isSpecific: boolean;
  /** The first anomaly with this symptom. */
  readonly anomaly: Anomaly;
  /** One sentence that holds for every run with this symptom. */
  readonly summary: string;
  /** The key of another symptom of the run that explains this one. */
  readonly follows?: string | undefined;
}

/** Keys of the symptoms that span several kinds of anomalies. Which kind a bug produces depends mostly on the workload. */
const LOSS = 'lost data';
const STALENESS = 'stale data';
const ISOLATION = 'isolation';

const LOSS_KINDS: ReadonlySet<string> = new Set([
  'lost',
  'lost-write',
  'lost-append',
  'lost-commit',
  'lost-update',
  'missing',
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

/** Anomaly kinds that each break one rule of a protocol, so that the kind alone identifies a bug. */
const SPECIFIC_KINDS =
  /^(watch-.*|early-progress|progress-order|wrong-previous|wrong-compaction|future-revision|lock-without-lease|lease-revived|(early|late)-expiry)$/;

const MAX_MESSAGE_LENGTH = 200;

/** The symptoms of an invalid run, each once, in the order of its verdicts. */
export function symptomsOf({ spec, verdicts }: Pick<Outcome, 'spec' | 'verdicts'>): Symptom[] {
  const found = new Map<string, Symptom & { readonly isLiveness: boolean }>();
  for (const verdict of verdicts)
    for (const anomaly of violationsOf(verdict)) {
      const symptom = symptomOf(anomaly, verdict, dirname(spec.system));
      if (!found.has(symptom.key))
        found.set(symptom.key, { ...symptom, isLiveness: verdict.property === 'liveness' });
    }
  const crash = [...found.values()].find(({ anomaly }) => anomaly.kind === 'crashed');
  return [...found.values()].map(({ isLiveness, ...symptom }) => {
    const { key, anomaly } = symptom;
    if (crash !== undefined && (isLiveness || anomaly.kind === 'failed'))
      return { ...symptom, follows: crash.key };
    // Once replicas have lost data or diverged, reads, transactions, watches and integrity checks all show it.
    const showsLoss = key === STALENESS || key === ISOLATION || /^(watch-|corrupt-state$)/.test(anomaly.kind);
    return showsLoss && found.has(LOSS) ? { ...symptom, follows: LOSS } : symptom;
  });
}

/** Returns the key that identifies a symptom. After a fault that destroys state (`hasDamage`), a stale read counts as lost data. */
export function keyAfter({ key }: Pick<Symptom, 'key'>, hasDamage: boolean): string {
  return hasDamage && key === STALENESS ? LOSS : key;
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

function symptomOf(anomaly: Anomaly, verdict: Verdict, directory: string): Symptom {
  const { kind, subtype, message, error = '', at } = anomaly;
  if (verdict.checker === 'promises')
    return { key: `invariant ${kind}`, isSpecific: false, anomaly, summary: 'the invariant did not hold' };
  const located = (text: string) => (at === undefined ? text : `${firstLine(text)} at ${at}`);
  if (kind === 'crashed')
    return {
      key: `crashed ${normalized(located(error))}`,
      isSpecific: true,
      anomaly,
      summary: firstLine(located(error)),
    };
  if (kind === 'failed') {
    // Assertions often share a message, and line numbers change. The text of the failing line distinguishes them.
    const key = `failed ${normalized(located(error.replace(/"[^"]*"|'[^']*'/g, '""')))} ${sourceLine(at, directory)}`;
    return { key, isSpecific: false, anomaly, summary: firstLine(message) };
  }
  const definition = own(ANOMALIES as Readonly<Record<string, string>>, kind) ?? firstLine(message);
  const key = familyOf(anomaly, verdict) ?? (subtype === undefined ? kind : `${kind} ${subtype}`);
  const summary = subtype === undefined ? definition : `${definition} (${subtype})`;
  return { key, isSpecific: SPECIFIC_KINDS.test(kind), anomaly, summary };
}

function familyOf({ kind, loss }: Anomaly, { details }: Verdict): string | undefined {
  const isTransactional = kind in REFUTES && modelOf(details) !== undefined;
  if (isTransactional && kind !== 'incompatible-order')
    return kind.endsWith('-realtime') ? STALENESS : ISOLATION;
  if (loss !== undefined || LOSS_KINDS.has(kind)) return LOSS;
  return STALE_KINDS.has(kind) ? STALENESS : undefined;
}

function firstLine(text: string): string {
  return text
    .trim()
    .split('\n', 1)[0]!
    .slice(0, 2 * MAX_MESSAGE_LENGTH);
}

/** Returns an error's first line without the parts that vary between runs and machines: directories, and words with digits. */
export function normalized(error: string): string {
  return firstLine(error)
    .replace(/[\w.@+:-]*(\/[\w.@+-]*)*\/(?=[\w.@+-])/g, '')
    .replace(/[\w.+-]+/g, (word) => (/\d/.test(word) && !/^[a-z]\w*\.[a-z]+$/i.test(word) ? '#' : word))
    .replace(/#[#\s,:]*#/g, '#')
    .slice(0, MAX_MESSAGE_LENGTH);
}

/** The text of the line at a location such as `shop.test.mjs:12:5`; empty if it cannot be read. */
function sourceLine(at: string | undefined, directory: string): string {
  const [, file, line] = /^(\S+):(\d+):\d+$/.exec(at ?? '') ?? [];
  if (file === undefined) return '';
  try {
    return (readFileSync(resolve(directory, file), 'utf8').split('\n')[Number(line) - 1] ?? '').replace(
      /\s+/g,
      '',
    );
  } catch {
    return '';
  }
}
