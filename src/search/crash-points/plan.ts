import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { CrashPoint } from '../../core/world/crash-points.ts';
import { MILLISECOND, type Nanos } from '../../core/world/nanos.ts';
import { isRare } from '../../core/world/sites.ts';

/** How long a host stays down after a scripted crash. */
const DOWNTIME: Nanos = 100 * MILLISECOND;

/** A search of at most this many states runs in time order, so that it reports the earliest failing state. */
const SHORT_SEARCH = 100;

/** How many points just after an acknowledgement a longer search tries early. */
const PROMISING_POINTS = 8;

/** A survey: a run that listed its crash points without crashing at them. */
export interface Surveyed {
  readonly spec: TestSpec;
  readonly points: readonly CrashPoint[];
}

/** One disk state at one crash point. */
export interface CrashState {
  /** Identifies the state. States with the same disk content and the same acknowledged operations have the same key. */
  readonly key: string;
  /** The spec of the survey that listed it. */
  readonly base: TestSpec;
  readonly number: number;
}

export interface PlannedPoint {
  readonly point: CrashPoint;
  /** Identifies the round, which consists of all points that precede one call of `losePower()`. */
  readonly round: string;
  readonly states: readonly CrashState[];
}

/** Merges the crash points of several surveys. Surveys on different file systems share their points if they took the same steps. */
export function mergedPoints(surveys: readonly Surveyed[]): PlannedPoint[] {
  const stepsOf = ({ points }: Surveyed) =>
    JSON.stringify(points.map(({ host, time, when, progress }) => [host, time, when, progress]));
  const groups = new Map<string, Surveyed[]>();
  for (const survey of surveys) {
    const steps = stepsOf(survey);
    groups.set(steps, [...(groups.get(steps) ?? []), survey]);
  }
  return [...groups.values()].flatMap((group, g) =>
    group[0]!.points.map((point, i) => {
      const round = `${g}/${point.round}`;
      const states = new Map<string, CrashState>();
      for (const { spec: base, points } of group)
        for (const [number, digest] of points[i]!.digests.entries()) {
          const key = `${round}/${point.progress}/${digest}/${point.host}`;
          if (!states.has(key)) states.set(key, { key, base, number });
        }
      const isBounded = group.some(({ points }) => points[i]!.isBounded);
      return { point: { ...point, isBounded }, round, states: [...states.values()] };
    }),
  );
}

export function countStates(points: readonly PlannedPoint[]): number {
  return new Set(points.flatMap(({ states }) => states.map(({ key }) => key))).size;
}

/**
 * Chooses points with at most `limit` distinct states, and returns them in time order. It prefers the ends of rounds, and
 * then takes points from each site in turn.
 */
export function withinLimit(points: readonly PlannedPoint[], limit: number): PlannedPoint[] {
  if (countStates(points) <= limit) return [...points];
  const chosen = new Map<PlannedPoint, PlannedPoint>();
  const keys = new Set<string>();
  for (const planned of new Set([...points.filter(isRoundEnd).reverse(), ...rarestFirst(sitesOf(points))])) {
    const states = planned.states.filter(({ key }) => keys.has(key) || (keys.size < limit && keys.add(key)));
    const hasAllStates = states.length === planned.states.length;
    if (states.length > 0)
      chosen.set(
        planned,
        hasAllStates ? planned : { ...planned, point: { ...planned.point, isBounded: true }, states },
      );
    if (keys.size === limit) break;
  }
  return points.flatMap((planned) => chosen.get(planned) ?? []);
}

/**
 * Returns the points that a long search tries first, because they expose lost data most often: the calls of `losePower()`
 * (latest first), a few points just after an acknowledgement, and one point of each rare site.
 */
export function mostPromising(points: readonly PlannedPoint[]): PlannedPoint[] {
  if (countStates(points) <= SHORT_SEARCH) return [];
  const isPowerLoss = ({ point }: PlannedPoint) => 'powerLoss' in point.address;
  const acknowledged = points.filter((planned) => !planned.point.usesDisk && !isPowerLoss(planned));
  const sample = new Set(evenlyOrdered(acknowledged).slice(0, PROMISING_POINTS));
  const sites = sitesOf(points);
  const rare = sites.flatMap((site) => (isRare(site.length, sites.at(-1)!.length) ? site[0]! : []));
  const early = [
    ...points.filter(isPowerLoss).reverse(),
    ...acknowledged.filter((planned) => sample.has(planned)),
    ...rare,
  ];
  return [...new Set(early)];
}

/** Identifies the site of a point. A point without a call, such as an acknowledgement, has only its action. */
export function siteKeyOf({ site, action }: CrashPoint): string {
  return JSON.stringify([site?.id, action.call, action.target]);
}

/** Groups the points by their fault site, rarest first. */
function sitesOf(points: readonly PlannedPoint[]): PlannedPoint[][] {
  const sites = new Map<string, PlannedPoint[]>();
  for (const planned of points) {
    const key = siteKeyOf(planned.point);
    if (!sites.get(key)?.push(planned)) sites.set(key, [planned]);
  }
  return [...sites.values()].sort((a, b) => a.length - b.length);
}

/** Orders points round-robin over their sites. The points of each site are spread evenly over the run. */
function rarestFirst(sites: readonly (readonly PlannedPoint[])[]): PlannedPoint[] {
  return sites
    .flatMap((site) => evenlyOrdered(site).map((planned, turn) => ({ planned, turn })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ planned }) => planned);
}

function isRoundEnd({ point }: PlannedPoint): boolean {
  return point.round > 0 && point.stage !== 'partial';
}

/**
 * Reorders items so that every prefix samples the list evenly. The irrational stride avoids hitting the same step of a loop
 * repeatedly.
 */
export function evenlyOrdered<T>(items: readonly T[]): T[] {
  const GOLDEN = 0.618033988749895;
  return items
    .map((item, i) => ({ item, rank: (i * GOLDEN) % 1 }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);
}

/** Turns a survey's spec into the spec of an ordinary run. */
export function withoutSurvey({ crash: { survey: _, ...crash } = {}, ...spec }: TestSpec): TestSpec {
  return spec.written ? { ...spec, crash } : spec;
}

/** The spec of the run that crashes in one state. */
export function specOf(
  { host: node, address, isKill }: CrashPoint,
  { base, number: state }: CrashState,
  skips = false,
): TestSpec {
  const spec = withoutSurvey(base);
  if (!('at' in address))
    return { ...spec, crash: { ...spec.crash, ...address, ...(skips && { skips }), state } };
  const { at, nth, on = 'any' } = address;
  const aim = nth === undefined ? {} : ({ on, nth } as const);
  const crash = isKill
    ? ({ kind: 'process/kill', node } as const)
    : ({ kind: 'disk/lose-unsynced', node, fate: 'subset', state } as const);
  const faults = [
    { at, ...crash, ...aim },
    { at: at + DOWNTIME, kind: 'process/start', node },
  ] as const;
  return { ...spec, script: { ...spec.script, faults } };
}
