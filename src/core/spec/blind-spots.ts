import type { Verdict } from '../../../checkers/checker.ts';

/** States that at least one run should reach (`sometimes`), each by the sentence that reports that no run has. */
export type Reached = Readonly<Record<string, boolean>>;

/** The contribution of a run to the blind spots of its test. Plain data. */
export interface Evidence {
  /** Blind spots of this run, whatever other runs did. */
  readonly doubts?: readonly string[] | undefined;
  /** An invariant or goal is a blind spot only if no run of the test reached it. */
  readonly reached?: Reached | undefined;
}

/** The evidence in the verdicts of a run. A run with a violation has no blind spots, but the states that it reached count. */
export function evidenceOf(verdicts: readonly Verdict[]): {
  readonly doubts: readonly string[];
  readonly reached: Reached;
} {
  const isInvalid = verdicts.some(({ valid }) => valid === false);
  return {
    doubts: isInvalid ? [] : [...new Set(verdicts.flatMap(({ vacuous }) => vacuous))],
    reached: Object.assign({}, ...verdicts.map(({ reached = {} }) => reached)),
  };
}

/** All blind spots of a single run. */
export function blindSpotsOf(verdicts: readonly Verdict[]): string[] {
  if (verdicts.some(({ valid }) => valid === false)) return [];
  const { doubts, reached } = evidenceOf(verdicts);
  return [...doubts, ...Object.keys(reached).filter((sentence) => !reached[sentence])];
}

/** A blind spot of several runs. */
export interface BlindSpot<Run> {
  /** Its description in the first of these runs. */
  readonly text: string;
  readonly runs: number;
  readonly first: Run;
  /** Whether it is an invariant or goal that no run reached. */
  readonly isUnreached: boolean;
}

/** Aggregates blind spots over the runs of one test. Descriptions that differ only in their numbers are the same blind spot. */
export class BlindSpots<Run> {
  private readonly spots = new Map<string, BlindSpot<Run>>();
  private readonly reached = new Set<string>();

  add({ doubts = [], reached = {} }: Evidence, run: Run): void {
    const keyed = new Map(doubts.map((text) => [kindOfBlindSpot(text), text]));
    for (const [key, text] of keyed) this.count(key, { text, runs: 1, first: run, isUnreached: false });
    for (const [text, isReached] of Object.entries(reached))
      if (isReached) this.reached.add(text);
      else this.count(text, { text, runs: 1, first: run, isUnreached: true });
  }

  /** The blind spots in the order in which they first appeared; unreached states last. */
  get all(): BlindSpot<Run>[] {
    return [...this.spots.values()]
      .filter(({ text, isUnreached }) => !(isUnreached && this.reached.has(text)))
      .sort((a, b) => Number(a.isUnreached) - Number(b.isUnreached));
  }

  /** The descriptions of the states that no run reached. */
  get unreached(): string[] {
    return this.all.flatMap(({ text, isUnreached }) => (isUnreached ? [text] : []));
  }

  private count(key: string, spot: BlindSpot<Run>): void {
    const known = this.spots.get(key);
    this.spots.set(key, known === undefined ? spot : { ...known, runs: known.runs + 1 });
  }
}

/** A description without the counts and times that vary between runs. Digits in names (`n1`) and line numbers stay. */
export function kindOfBlindSpot(text: string): string {
  return text.replace(/(?<![\w:.])\d[\d,.]*( \w+?)?s?\b/g, '#$1');
}

/** The verdict that strict mode adds to a pass with these blind spots; none if there are none. */
export function strictVerdicts([first, ...others]: readonly string[]): Verdict[] {
  if (first === undefined) return [];
  const reason = `strict mode allows no blind spot: ${first}${others.length === 0 ? '' : ` (and ${others.length} more)`}`;
  return [{ checker: 'strict', valid: 'unknown', anomalies: [], counts: {}, vacuous: [], reason }];
}

/** The verdicts of a run, with that of strict mode if the spec asks for it. Unreached states are left to `acrossRuns`. */
export function withStrictVerdict(
  verdicts: readonly Verdict[],
  strict: boolean | undefined,
): readonly Verdict[] {
  const isPass = verdicts.every(({ valid }) => valid === true);
  return strict && isPass ? [...verdicts, ...strictVerdicts(evidenceOf(verdicts).doubts)] : verdicts;
}

/** A verdict that only reports blind spots; none if there are none. */
export function blindSpotVerdicts(checker: string, vacuous: readonly string[]): Verdict[] {
  return vacuous.length === 0 ? [] : [{ checker, valid: true, anomalies: [], counts: {}, vacuous }];
}
