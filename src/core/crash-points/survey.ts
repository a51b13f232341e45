import type { NodeId } from '../faults/fault.ts';
import type { CrashPoint, CrashReport, CrashSites, DiskStates, Step } from '../world/crash-points.ts';
import type { Nanos } from '../world/nanos.ts';

/** Maximum number of steps per host that a survey lists. */
const MAX_STEPS = 20_000;

/** A time window in which scripted faults may hit some hosts. */
interface Window {
  readonly hosts: readonly NodeId[];
  readonly from: Nanos;
  readonly until: Nanos;
}

/** A burst counts this many distinct step descriptions. Further steps are grouped by kind, since temporary files have unique names. */
const MAX_DISTINCT = 16;

/** The steps of a host since its disk began to have too many states to list. */
interface Burst {
  readonly counts: Map<string, number>;
  /** Whether the latest step is a crash point. */
  isListed: boolean;
}

type Place = Omit<CrashPoint, keyof DiskStates | 'progress' | 'calls'>;

/** Lists the crash points of a run, each with the disk states that it allows. */
export class Survey {
  /** The number of calls of `run` and `start` so far. */
  calls = 0;
  private readonly sites: CrashSites;
  private readonly points: CrashPoint[] = [];
  private readonly windows: Window[] = [];
  /** The points of each host that no `losePower()` has followed yet. */
  private readonly pending = new Map<NodeId, CrashPoint[]>();
  private readonly listed = new Map<NodeId, number>();
  private readonly bursts = new Map<NodeId, Burst>();
  private acknowledgements = 0;
  private responses = 0;
  private isCut = false;

  constructor(sites: CrashSites) {
    this.sites = sites;
  }

  get report(): Pick<CrashReport, 'points' | 'isCut'> {
    return { points: this.points, isCut: this.isCut };
  }

  /** Records that the test may have learned of a completed operation. */
  acknowledge(): void {
    this.acknowledgements++;
  }

  /** Opens a window in which a scripted fault may crash these hosts. The test expects a crash at any moment in it. */
  openWindow(hosts: readonly NodeId[], from: Nanos, lasts: Nanos): void {
    this.windows.push({ hosts, from, until: from + lasts });
    for (const host of hosts) {
      const place = { host, time: from, when: 'when the faults begin', usesDisk: false };
      this.points.push(this.pointAt({ ...place, address: { at: from }, round: 0, stage: 'complete' }));
    }
  }

  /** Adds a step as a crash point if it lies in a fault window. */
  addTimed(step: Step): void {
    const { host, time, what, usesDisk, nth } = step;
    this.responses = step.responses;
    const isWithin = ({ hosts, from, until }: Window) => hosts.includes(host) && time > from && time < until;
    if (nth === undefined || !this.windows.some(isWithin) || !this.isWanted(step)) return;
    const place = { host, time, when: `after ${what}`, usesDisk };
    this.points.push(this.pointAt({ ...place, address: { at: time - 1, nth }, round: 0, stage: 'complete' }));
  }

  /** Adds a step at which the host's next `losePower()` may strike early. `number` is the host's step count. */
  addEarly(step: Step, number: number): void {
    const { host, time, what, usesDisk } = step;
    this.responses = step.responses;
    if (!this.isWanted(step)) return;
    const points = this.pending.get(host) ?? [];
    this.pending.set(host, points);
    const stage = points.length === 0 && !usesDisk ? 'first' : 'partial';
    const place = { host, time, when: `after ${what}`, usesDisk };
    points.push(this.pointAt({ ...place, address: { host, step: number }, round: 0, stage }));
  }

  /** Adds a call of `losePower()`, with the steps that preceded it. */
  addPowerLoss(host: NodeId, round: number, time: Nanos): void {
    const early = this.pending.get(host) ?? [];
    this.pending.delete(host);
    const isWhole = (this.listed.get(host) ?? 0) <= MAX_STEPS;
    this.isCut ||= !isWhole;
    const endsListed = this.bursts.get(host)?.isListed ?? true;
    for (const point of early) {
      const isLast = isWhole && endsListed && point === early.at(-1) && point.stage !== 'first';
      this.points.push({ ...point, round, stage: isLast ? 'complete' : point.stage });
    }
    // Unlike an early crash, this resets no connections, so its states must not be merged with earlier ones.
    this.acknowledge();
    const place = { host, time, when: 'at losePower()', usesDisk: false };
    this.points.push(this.pointAt({ ...place, address: { powerLoss: round }, round, stage: 'complete' }));
  }

  /**
   * Whether a step becomes a crash point. Listing disk states is slow when many writes are unsynced, and only a sample
   * is tried then. During such a burst, only the 1st, 2nd, 4th, 16th, 64th ... occurrence of a step is listed.
   */
  private isWanted({ host, what }: Step): boolean {
    const burst = this.bursts.get(host);
    if (burst === undefined) return this.hasRoom(host);
    const { counts } = burst;
    const key = counts.has(what) || counts.size < MAX_DISTINCT ? what : what.split(' ', 2).join(' ');
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    burst.isListed = count === 2 || /^10*$/.test(count.toString(4));
    return burst.isListed && this.hasRoom(host);
  }

  private hasRoom(host: NodeId): boolean {
    const listed = (this.listed.get(host) ?? 0) + 1;
    this.listed.set(host, listed);
    this.isCut ||= listed > MAX_STEPS && this.windows.length > 0;
    return listed <= MAX_STEPS;
  }

  private pointAt(place: Place): CrashPoint {
    const progress = this.acknowledgements + this.responses;
    const { host } = place;
    const states = this.sites.statesOf(host);
    if (!states.isBounded) this.bursts.delete(host);
    else if (!this.bursts.has(host)) this.bursts.set(host, { counts: new Map(), isListed: true });
    return { ...place, ...states, progress, calls: this.calls };
  }
}
