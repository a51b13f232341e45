import { NOT_REJOINED } from '../../../../checkers/any-run/outage-excuses.ts';
import { mayMeanFull } from '../../../../checkers/any-run/progress.ts';
import { list } from '../../../../checkers/history/describe.ts';
import { groupBy } from '../../../../checkers/history/operations.ts';
import { isClientProgramError } from '../../../../histories/client-program-errors.ts';
import { rejectionOf } from '../../../../histories/rejections.ts';
import type { Unrecovered } from '../../../../histories/stuck-events.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { printable } from '../../../core/text/in-quotes.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { errorOf } from './baseline.ts';
import type { Attempt } from './check-clients.ts';
import type { Liveness } from './liveness.ts';
import type { Reading } from './work-meter.ts';

/** Operations that must work again, but do not. Without `nodes`, no node serves them. With `keys` or `values`, others work. */
export interface Shortfall extends Pick<Unrecovered, 'nodes' | 'keys' | 'values' | 'lag'> {
  readonly kinds: readonly string[];
  /** Why a correct system may fail these particular operations. */
  readonly excuse?: string | undefined;
  /** Like `excuse`, for a shortfall that is worth waiting for until the bound. */
  readonly doubt?: string | undefined;
}

/** The operations that have failed since a moment at which all faults had healed. */
export interface Failures {
  readonly began: Reading;
  readonly failures: { readonly kind: string; readonly node: NodeId; readonly error: string }[];
}

/** Receives the results of outages that did not end. */
export interface OutageListener {
  onBlindSpot(text: string): void;
  onViolation(evidence: Unrecovered): void;
}

/** The first pause between rounds of attempts, which then doubles. */
const FIRST_PAUSE: Nanos = 100 * MILLISECOND;

/** How long to wait for a system that need not recover. */
const EXCUSED_WAIT: Nanos = 5 * SECOND;

const POSSIBLY_REMOVED = 'a delayed request may have removed them';

/** Waits for an outage to end within the recovery bound, and decides between a violation, a blind spot and `unknown` if it does not. */
export class Outages {
  private readonly liveness: Liveness;
  private readonly listener: OutageListener;

  constructor(liveness: Liveness, listener: OutageListener) {
    this.liveness = liveness;
    this.listener = listener;
  }

  /**
   * Repeats `round`, which adds to `attempts`, until it finds no shortfall. Returns whether it did. Once the bound has passed, `confirm`
   * completes the evidence.
   */
  async awaitEnd(
    attempts: readonly Attempt[],
    round: () => Promise<Shortfall | undefined>,
    confirm?: (began: Nanos) => Promise<Shortfall | undefined>,
  ): Promise<boolean> {
    const { state, bound, doubts } = this.liveness;
    const [began, first] = [bound.reading(), attempts.length];
    for (let backoff = FIRST_PAUSE; ; backoff *= 2) {
      const until = state.world.now();
      const shortfall = await round();
      if (shortfall === undefined) return true;
      const { nodes, lag } = shortfall;
      const outage = { began, failures: failuresAmong(attempts.slice(first)) };
      const excuse = this.excuseFor(outage, nodes) ?? shortfall.excuse;
      const explanation = `${describe(shortfall)}, but ${excuse}`;
      if (excuse !== undefined && this.isCertain(excuse) && until - began.time >= EXCUSED_WAIT) {
        this.listener.onBlindSpot(explanation);
        return false;
      }
      const load = until > began.time && excuse === undefined && !lag ? bound.loadIn(outage) : undefined;
      const status =
        load === undefined
          ? bound.statusOf({ began, until, nodes }, lag ? 'effects' : 'operations')
          : bound.statusWhenBusy({ began, until, nodes });
      if (status === 'pending') await state.sleep(bound.pauseIn(outage, backoff));
      else if (status === 'undecided' || excuse !== undefined) {
        if (status === 'undecided') doubts.addClockExcuse(describe(shortfall));
        else doubts.addUndecided(explanation);
        return false;
      } else if (load === undefined && this.becomesFull(shortfall, outage)) {
        doubts.isFull = true;
        doubts.fullError ??= outage.failures.find(({ error }) => mayMeanFull(error))!.error;
      } else {
        const waited = state.world.now() - began.time;
        const confirmed = confirm && load === undefined ? await confirm(began.time) : shortfall;
        if (confirmed?.doubt) this.listener.onBlindSpot(`${describe(confirmed)}, but ${confirmed.doubt}`);
        else if (confirmed) this.listener.onViolation(this.evidenceOf(confirmed, outage, waited, load));
        return confirmed === undefined;
      }
    }
  }

  /** Why a correct system may fail operations now. */
  excuseFor({ failures }: Failures, nodes?: readonly NodeId[]): string | undefined {
    const { excuses, world, test, liveServers, hasCrashed } = this.liveness.state;
    if (failures.filter(({ error }) => isClientProgramError(error)).length > failures.length / 2)
      return 'the client program failed';
    if (test.spec.timeout < SECOND && failures.some(({ error }) => /time|deadline|abort/i.test(error)))
      return 'clients time out in less than a second';
    // A crash is a violation by itself. A server that keeps exiting with an excuse has not recovered.
    if (hasCrashed && liveServers.some((node) => world.health?.isUp(node) === false))
      return 'a server has exited';
    const mayBeRemoved = nodes?.every((node) => excuses.possiblyRemoved.has(node));
    return excuses.reasonBesidesCrashes ?? (mayBeRemoved ? POSSIBLY_REMOVED : undefined);
  }

  /** `load` is set for a livelock. */
  evidenceOf(shortfall: Shortfall, outage: Failures, waited: Nanos, load?: number): Unrecovered {
    const { state, bound } = this.liveness;
    const { baseline } = state;
    const { kinds, nodes, keys, values, lag } = shortfall;
    const affected = nodes ?? state.liveNodes;
    const failures = outage.failures.filter(
      ({ kind, node }) => kinds.includes(kind) && affected.includes(node),
    );
    // The error of a stuck shard's owner says more than the usual refusals of the other nodes.
    const unusual = failures.filter(({ kind, error }) => !baseline.isNormalError(kind, error));
    const [commonest] = [...groupBy(unusual.length > 0 ? unusual : failures, ({ error }) => error)].sort(
      ([, a], [, b]) => b.length - a.length,
    );
    const successes = kinds
      .flatMap((kind) => (values || (keys && nodes) ? [] : (baseline.services.get(kind) ?? [])))
      .flatMap(
        (service) =>
          keys?.flatMap((key) => service.keys.get(key)?.last ?? []) ??
          affected.flatMap((node) => service.lastSuccess.get(node) ?? []),
      );
    return {
      operations: kinds.toSorted(),
      ...(nodes && { nodes }),
      ...(keys && { keys }),
      ...(values && { values }),
      ...(lag && { lag }),
      gone: [...state.excuses.gone],
      attempts: failures.length,
      waited,
      error: printable(commonest?.[0] ?? 'none recorded'),
      ...(successes.length > 0 && { lastSuccess: Math.max(...successes) }),
      ...(load !== undefined && { load }),
      lines: bound.lines.of(nodes ?? state.liveServers),
    };
  }

  /** Whether an excuse lets the run pass. If Momus only lacks knowledge of the membership, the run is `unknown`. */
  private isCertain(excuse: string): boolean {
    return excuse !== POSSIBLY_REMOVED && excuse !== NOT_REJOINED;
  }

  /** Whether this is the first update whose errors have read like those of a full store for the whole bound. */
  private becomesFull({ kinds, lag }: Shortfall, { failures }: Failures): boolean {
    const { state, doubts } = this.liveness;
    const isFull = (kind: string): boolean =>
      !state.baseline.kinds.isReadOnly(kind) &&
      failures.some((failure) => failure.kind === kind && mayMeanFull(failure.error));
    return doubts.mayBeFull && !doubts.isFull && !lag && kinds.every(isFull);
  }
}

/** A lock that is held counts too. */
function failuresAmong(attempts: readonly Attempt[]): Failures['failures'] {
  return attempts.flatMap(({ kind, node, error, completion }) =>
    error === undefined && rejectionOf(completion) !== 'contention'
      ? []
      : { kind, node, error: errorOf(completion) },
  );
}

export function describe({ kinds, nodes, keys, values, lag }: Shortfall): string {
  if (lag !== undefined)
    return `new updates still did not reach ${lag === 'delivery' ? 'the consumers' : 'all replicas'}`;
  return `every ${list(kinds.toSorted())}${(keys ?? values) ? ' of some keys' : ''} still failed${nodes ? ' on some nodes' : ''}`;
}
