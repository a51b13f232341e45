import { isAnswer, MAX_OUTAGE } from '../../../../checkers/any-run/final-state.ts';
import { OutageExcuses } from '../../../../checkers/any-run/outage-excuses.ts';
import { blindSpot, blindSpotVerdictFields } from '../../../../checkers/blind-spot.ts';
import type { Verdict } from '../../../../checkers/checker.ts';
import { list } from '../../../../checkers/history/describe.ts';
import { groupBy } from '../../../../checkers/history/operations.ts';
import { isClientProgramError } from '../../../../histories/client-program-errors.ts';
import type { Op } from '../../../../histories/op.ts';
import { UNRECOVERED, type Unrecovered } from '../../../../histories/stuck-events.ts';
import { HEAL } from '../../../core/controller/interpreter.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import { printable } from '../../../core/text/in-quotes.ts';
import type { Promised } from '../../../core/world/liveness.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { PROGRAM_OUTPUT } from '../../../core/world/program-lines.ts';
import { COMPARE } from '../../../core/world/server-api.ts';
import { isSimulated, type Observation, type World } from '../../../core/world/world.ts';
import { Baseline, type Shortfall } from './baseline.ts';
import { type Probe, Prober } from './probes.ts';
import { RepeatedLines } from './repeated-lines.ts';
import { type Reading, WorkMeter } from './work-meter.ts';

/** The pause between rounds of probes doubles from the first value to the second. */
const FIRST_PAUSE: Nanos = 100 * MILLISECOND;
const MAX_PAUSE: Nanos = 2 * SECOND;

/** How long to wait for a system that need not recover. */
const EXCUSED_WAIT: Nanos = 5 * SECOND;

/** Operations that have failed since a moment at which all faults had healed. */
interface Outage {
  readonly began: Reading;
  readonly failures: Probe[];
}

/**
 * Checks that whatever worked during a run works again after its final reads, and ends a run whose servers are in a livelock.
 * A failure is recorded in the history. A run that recovers has the same history as without this check.
 */
export class RecoveryCheck {
  /** The world, whose servers' output this check reads. */
  readonly world: World;
  /** Resuming a snapshot replaces the test with another one of the same system and workload. */
  test: SystemTest;
  private readonly baseline: Baseline;
  private readonly excuses = new OutageExcuses();
  private readonly meter = new WorkMeter();
  private readonly lines = new RepeatedLines();
  private isHealed = false;
  private hasServedSinceHealing = false;
  private outage: Outage | undefined;
  private verdict: Verdict | undefined;
  private report: (observation: Observation) => void = () => {};

  constructor(test: SystemTest, world: World) {
    this.test = test;
    this.baseline = new Baseline(test.workloadOptions.functions);
    const { health, ...rest } = world;
    this.world = {
      ...rest,
      ...(health && isSimulated(world.kind) && { health }),
      observe: (listener) => {
        this.report = listener;
        world.observe?.((observation) => {
          const { f, node = '', value } = observation;
          if (f === PROGRAM_OUTPUT && this.isHealed) this.lines.add(node, value as string);
          listener(observation);
        });
      },
    };
  }

  /** Receives each event of the history. Returns `stop` at a livelock. */
  onEvent(event: Op): 'stop' | undefined {
    const { process, type, f, node = '', error } = event;
    this.baseline.observe(event);
    this.excuses.observe(event);
    if (process === 'nemesis') {
      this.isHealed ||= f === HEAL && type !== 'invoke';
      return f === UNRECOVERED ? 'stop' : undefined;
    }
    if (!this.isHealed) this.meter.noteLoad(this.reading(), isAnswer(type, error));
    else if (isAnswer(type, error)) [this.hasServedSinceHealing, this.outage] = [true, undefined];
    else if (type === 'invoke') this.outage ??= { began: this.reading(), failures: [] };
    else if (this.outage !== undefined && !this.hasServedSinceHealing) {
      const { outage } = this;
      outage.failures.push({ kind: f, node, error: error ?? 'none recorded' });
      const hasTriedAll = this.liveNodes.every((live) =>
        outage.failures.some((failure) => failure.node === live),
      );
      // The report must wait until this event has been recorded.
      if (hasTriedAll && this.overloadIn(outage) !== undefined)
        this.world.after(0, () => this.fail({ kinds: [f] }, outage));
      else if (hasTriedAll && this.loadIn(outage) !== undefined) return this.giveUp(this.excuseFor(outage));
    }
    return undefined;
  }

  /** Sends operations until everything works again, or the bound has passed. Call it after the final reads. */
  async probe(): Promise<void> {
    const { baseline, world, test, liveNodes: nodes } = this;
    if (!this.isRequired || test.spec.workload === COMPARE) return;
    // The checker `final-state` judges a system that failed its final reads, and all of their retries.
    const isDown =
      this.outage !== undefined &&
      (!this.hasServedSinceHealing || world.now() - this.outage.began.time >= MAX_OUTAGE);
    if (isDown && this.excuses.gone.size === 0 && (isSimulated(world.kind) || !test.spec.fewSuccesses))
      return;
    if (baseline.served.length === 0)
      return this.skip('no operation succeeded that a new client could repeat');
    const prober = new Prober(test, world, baseline);
    const outage: Outage = { began: this.reading(), failures: [] };
    const bound = Math.max(MAX_OUTAGE, 2 * (world.health?.startsWithin ?? 0), this.declared?.within ?? 0);
    for (let pause = FIRST_PAUSE; ; pause = Math.min(MAX_PAUSE, 2 * pause)) {
      const waited = world.now() - outage.began.time;
      const probes = await Promise.all(nodes.map((node) => prober.probe(node, this.kindsToTry(node))));
      for (const probe of probes.flat()) {
        baseline.note(probe.kind, probe.node, probe.error === undefined);
        if (probe.error !== undefined) outage.failures.push(probe);
      }
      const shortfall = baseline.shortfallOn(nodes);
      if (shortfall === undefined) return this.conclude();
      if (shortfall.kinds.some((kind) => prober.exhausted.has(kind)))
        return this.skip('the workload generates no further operations');
      const mayBeRemoved = shortfall.nodes?.every((node) => this.excuses.possiblyRemoved.has(node));
      const excuse = mayBeRemoved ? 'a delayed request may have removed them' : this.excuseFor(outage);
      if (excuse !== undefined && waited >= EXCUSED_WAIT)
        return this.conclude(
          `every ${list(shortfall.kinds.toSorted())} still failed${shortfall.nodes ? ' on some nodes' : ''}, but ${excuse}`,
        );
      if (waited >= bound || (waited > 0 && this.overloadIn(outage) !== undefined))
        return this.fail(shortfall, outage);
      await new Promise<void>((resolve) => world.after(pause, resolve));
    }
  }

  /** Says whether recovery was checked. A violation is in the history instead. */
  verdicts(): Verdict[] {
    return this.verdict === undefined ? [] : [this.verdict];
  }

  private kindsToTry(node: NodeId): string[] {
    return this.baseline.served.flatMap(([kind, { working }]) => (working.has(node) ? [] : kind));
  }

  private get liveNodes(): NodeId[] {
    return this.world.nodes.filter((node) => !this.excuses.gone.has(node));
  }

  private get property(): 'progress' | 'majority-progress' {
    return this.excuses.gone.size === 0 ? 'progress' : 'majority-progress';
  }

  private get declared(): Promised | undefined {
    return this.test.liveness.find(({ property }) => property === this.property);
  }

  /** With nodes that stay down, only a system that claims it must recover. */
  private get isRequired(): boolean {
    const { size } = this.excuses.gone;
    const { declared } = this;
    return (
      size === 0 ||
      (declared !== undefined && size < this.liveNodes.length && size <= (declared.tolerates ?? size))
    );
  }

  /** Why a correct system may fail operations now. */
  private excuseFor({ failures }: Outage): string | undefined {
    const { excuses, world, test } = this;
    if (failures.filter(({ error }) => isClientProgramError(error)).length > failures.length / 2)
      return 'the client program failed';
    if (excuses.hadDiskErrors) return 'a disk has failed or been full';
    if (test.spec.timeout < SECOND && failures.some(({ error }) => /time|deadline|abort/i.test(error!)))
      return 'clients time out in less than a second';
    if (this.liveNodes.some((node) => world.health?.isUp(node) === false)) return 'a server has exited';
    return excuses.reasonBesidesCrashes;
  }

  private reading(): Reading {
    return { time: this.world.now(), work: this.world.health?.work() ?? 0 };
  }

  private overloadIn(outage: Outage): number | undefined {
    return this.isRequired && this.excuseFor(outage) === undefined ? this.loadIn(outage) : undefined;
  }

  private loadIn({ began }: Outage): number | undefined {
    const isDue = this.world.now() - began.time >= (this.declared?.within ?? 0);
    return isDue ? this.meter.overload(began, this.reading(), this.lines.showLoop) : undefined;
  }

  private fail({ kinds, nodes }: Shortfall, outage: Outage): void {
    if (this.verdict !== undefined) return;
    const affected = nodes ?? this.liveNodes;
    const failures = outage.failures.filter(
      ({ kind, node }) => kinds.includes(kind) && affected.includes(node),
    );
    const [commonest] = [...groupBy(failures, ({ error }) => error!)].sort(
      ([, a], [, b]) => b.length - a.length,
    );
    const successes = kinds.flatMap((kind) =>
      affected.flatMap((node) => this.baseline.services.get(kind)?.lastSuccess.get(node) ?? []),
    );
    const load = this.overloadIn(outage);
    const value: Unrecovered = {
      operations: kinds.toSorted(),
      ...(nodes && { nodes }),
      gone: [...this.excuses.gone],
      attempts: failures.length,
      waited: this.world.now() - outage.began.time,
      error: printable(commonest?.[0] ?? 'none recorded'),
      ...(successes.length > 0 && { lastSuccess: Math.max(...successes) }),
      ...(load !== undefined && { load }),
      lines: this.lines.of(affected),
    };
    this.conclude();
    this.report({ f: UNRECOVERED, node: nodes?.[0], value });
  }

  /** Ends a livelock that has an excuse. It is no violation, but further retries would take many CPU minutes. */
  private giveUp(excuse: string | undefined): 'stop' | undefined {
    if (excuse === undefined) return undefined;
    const reason = `the servers stayed busy and failed every operation after healing. That is not reported as a livelock, because ${excuse}; to decide, repeat the run without that cause`;
    this.verdict = {
      checker: 'recovery',
      property: 'liveness',
      valid: 'unknown',
      reason,
      anomalies: [],
      counts: {},
      vacuous: [],
    };
    return 'stop';
  }

  /** A check that cannot be made is a blind spot only for a system that declares progress. */
  private skip(reason: string): void {
    if (this.declared?.isUnbounded) this.conclude(reason);
  }

  private conclude(doubt?: string): void {
    const { property, declared } = this;
    const spots =
      doubt === undefined
        ? []
        : [blindSpot(`unchecked-guarantee:${property}`, `recovery was not verified: ${doubt}`)];
    this.verdict = {
      checker: 'recovery',
      property: 'liveness',
      valid: true,
      anomalies: [],
      counts: {},
      ...blindSpotVerdictFields(spots),
      ...(declared && { guarantees: { [property]: doubt === undefined } }),
    };
  }
}
