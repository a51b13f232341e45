import type { Signature } from './rows.ts';

/** An invalid run of a campaign. */
export interface Failure {
  readonly run: string;
  /** CPU time of the campaign when the run had ended, s. */
  readonly seconds: number;
  readonly workload: string;
  readonly nodes: number;
  /** The kinds of its faults, and the names of its maintenance operations. */
  readonly faults: readonly string[];
  /** Each as `kind: message`. */
  readonly anomalies: readonly string[];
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

export function findIn({ store, failures }: Search, signature: Signature, budget: number): Find | undefined {
  const { anomaly, workload, nodes, faults = [], without } = signature;
  for (const failure of failures) {
    const matching = failure.anomalies.find((text) => anomaly.test(text));
    const had = (fault: RegExp): boolean => failure.faults.some((name) => fault.test(name));
    const fits =
      (workload ?? failure.workload) === failure.workload && (nodes ?? failure.nodes) === failure.nodes;
    if (
      matching !== undefined &&
      fits &&
      failure.seconds <= budget &&
      faults.every(had) &&
      !(without && had(without))
    )
      return { store, run: failure.run, seconds: failure.seconds, kind: matching.split(':')[0]! };
  }
  return undefined;
}

export interface RowOutcome {
  readonly result: 'found' | 'missed' | 'inconclusive';
  /** The starts that found the bug. */
  readonly finds: number;
  /** The find of the median start. */
  readonly find: Find | undefined;
}

/** A bug is found if the median start finds it. A campaign in which no run reached a verdict is no evidence of a miss. */
export function outcomeOf(searches: readonly Search[], signature: Signature, budget: number): RowOutcome {
  const finds = searches
    .flatMap((search) => findIn(search, signature, budget) ?? [])
    .sort((a, b) => a.seconds - b.seconds);
  const find = finds[Math.floor(searches.length / 2)];
  const missed = searches.every(({ decided }) => decided > 0) ? 'missed' : 'inconclusive';
  return { result: find === undefined ? missed : 'found', finds: finds.length, find };
}

/** Judges the campaigns of a row's control. Anomalies of other kinds are listed, since they need an explanation too. */
export function controlOutcome(searches: readonly Search[], signature: Signature, budget: number): string {
  if (searches.some((search) => findIn(search, signature, budget) !== undefined)) return 'fails';
  if (searches.some(({ decided }) => decided === 0)) return 'inconclusive';
  const anomalies = searches.flatMap(({ failures }) => failures.flatMap((failure) => failure.anomalies));
  const kinds = [...new Set(anomalies.map((text) => text.split(':')[0]!))];
  return kinds.length === 0 ? 'holds' : `holds, but reports ${kinds.join(', ')}`;
}
