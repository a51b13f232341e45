import { POWER_LOSS, type Signature } from './rows.ts';

/** An invalid run of a campaign. */
export interface Failure {
  readonly run: string;
  /** CPU time of the campaign when the run had ended, s. */
  readonly seconds: number;
  readonly workload: string;
  readonly nodes: number;
  readonly anomalies: readonly ReportedAnomaly[];
}

/** An anomaly of a run. */
export interface ReportedAnomaly {
  /** `kind: message`. */
  readonly text: string;
  /** The kinds of the faults before it, and the names of the maintenance operations. */
  readonly faults: readonly string[];
  /** Whether one of its reads was pending at a node when that node resumed from a pause. */
  readonly spansPause?: boolean;
}

/** One general campaign. */
export interface Search {
  readonly store: string;
  /** CPU time, s. */
  readonly seconds: number;
  readonly runs: number;
  /** The runs that were valid or invalid. */
  readonly decided: number;
  readonly failures: readonly Failure[];
}

/** The first run that shows a row's bug. */
export interface Find {
  readonly store: string;
  readonly run: string;
  readonly seconds: number;
  readonly kind: string;
}

/** The output of the servers in a stored run. */
export type OutputOf = (store: string, run: string) => string;

/** Without `outputOf`, a signature that needs a log matches nothing. */
export function findIn(
  { store, failures }: Search,
  signature: Signature,
  budget: number,
  outputOf: OutputOf = () => '',
): Find | undefined {
  const { workload, nodes, unless, log } = signature;
  for (const { run, seconds, anomalies, ...failure } of failures) {
    const matching = anomalies.find((shown) => matches(shown, signature));
    const fits =
      (workload ?? failure.workload) === failure.workload && (nodes ?? failure.nodes) === failure.nodes;
    const isOtherBug = anomalies.some(({ text }) => unless?.test(text));
    if (
      matching !== undefined &&
      fits &&
      seconds <= budget &&
      !isOtherBug &&
      (log === undefined || log.test(outputOf(store, run)))
    )
      return { store, run, seconds, kind: kindOf(matching) };
  }
  return undefined;
}

function matches(shown: ReportedAnomaly, { anomaly, faults = [], without }: Signature): boolean {
  const had = (fault: RegExp): boolean => shown.faults.some((name) => fault.test(name));
  return anomaly.test(shown.text) && faults.every(had) && !(without && had(without));
}

function kindOf({ text }: ReportedAnomaly): string {
  return text.split(':')[0]!;
}

export interface RowOutcome {
  readonly result: 'found' | 'missed' | 'inconclusive';
  /** The starts that found the bug. */
  readonly finds: number;
  /** The find of the median start. */
  readonly find: Find | undefined;
}

/** A bug is found if the median start finds it. A campaign in which no run reached a verdict is no evidence of a miss. */
export function outcomeOf(
  searches: readonly Search[],
  signature: Signature,
  budget: number,
  outputOf?: OutputOf,
): RowOutcome {
  return medianOf(searches, (search) => findIn(search, signature, budget, outputOf));
}

/** Whether the unmutated server is known to have this anomaly, which a short campaign may not show. */
export type IsDocumented = (failure: Failure, shown: ReportedAnomaly) => boolean;

/**
 * A mutant is noticed by a symptom that no campaign of the unmutated server shows. Only a power loss can expose a
 * missing sync, and disk errors damage unmutated servers too, so other anomalies count on neither side.
 */
export function mutantOutcome(
  searches: readonly Search[],
  unmutated: readonly Search[],
  budget: number,
  isDocumented: IsDocumented = () => false,
): RowOutcome {
  const relevant = (failure: Failure): ReportedAnomaly[] =>
    failure.anomalies.filter(
      (shown) =>
        !isDocumented(failure, shown) &&
        matches(shown, { anomaly: /^/, faults: [POWER_LOSS], without: /disk\/(e|bit-flip|corrupt)/ }),
    );
  const usual = new Set(unmutated.flatMap(({ failures }) => failures.flatMap(relevant)).map(symptomOf));
  if (unmutated.some(({ decided }) => decided === 0))
    return { result: 'inconclusive', finds: 0, find: undefined };
  return medianOf(searches, ({ store, failures }) => {
    for (const failure of failures.filter(({ seconds }) => seconds <= budget)) {
      const shown = relevant(failure).find((one) => !usual.has(symptomOf(one)));
      if (shown !== undefined)
        return { store, run: failure.run, seconds: failure.seconds, kind: kindOf(shown) };
    }
    return undefined;
  });
}

/** The kind of an anomaly. Crashes differ by their error, without its numbers. */
function symptomOf(shown: ReportedAnomaly): string {
  if (kindOf(shown) !== 'crashed') return kindOf(shown);
  return shown.text.replace(/^crashed: [^:]*/, '').replace(/\w*\d\w*/g, '');
}

function medianOf(searches: readonly Search[], firstIn: (search: Search) => Find | undefined): RowOutcome {
  const finds = searches.flatMap((search) => firstIn(search) ?? []).sort((a, b) => a.seconds - b.seconds);
  const find = finds[Math.floor(searches.length / 2)];
  const missed = searches.every(({ decided }) => decided > 0) ? 'missed' : 'inconclusive';
  return { result: find === undefined ? missed : 'found', finds: finds.length, find };
}

/** Judges the campaigns of a row's control. Anomalies of other kinds are listed, since they need an explanation too. */
export function controlOutcome(
  searches: readonly Search[],
  signature: Signature,
  budget: number,
  outputOf?: OutputOf,
): string {
  if (searches.some((search) => findIn(search, signature, budget, outputOf) !== undefined)) return 'fails';
  if (searches.some(({ decided }) => decided === 0)) return 'inconclusive';
  const anomalies = searches.flatMap(({ failures }) => failures.flatMap((failure) => failure.anomalies));
  const kinds = [...new Set(anomalies.map(kindOf))];
  return kinds.length === 0 ? 'holds' : `holds, but reports ${kinds.join(', ')}`;
}

/** The failures of a campaign that match none of these signatures, at any time. */
export function unlabelledIn(
  search: Search,
  signatures: readonly Signature[],
  outputOf?: OutputOf,
): Failure[] {
  return search.failures.filter((failure) =>
    signatures.every(
      (signature) => !findIn({ ...search, failures: [failure] }, signature, Infinity, outputOf),
    ),
  );
}
