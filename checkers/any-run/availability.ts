import type { History } from '../../histories/history.ts';
import { MAINTENANCE_DONE, MAINTENANCE_FAILED } from '../../histories/maintenance-events.ts';
import { INVOKE, NEMESIS } from '../../histories/op.ts';
import { rejectionOf } from '../../histories/rejections.ts';
import { findFaultDeclaration } from '../../src/core/faults/kinds.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { count, describeOp } from '../history/describe.ts';
import { type FaultSpan, faultsOf } from '../history/fault-spans.ts';
import { permanentlyKilled } from '../history/faulty-nodes.ts';
import { type Operation, operationsOf } from '../history/operations.ts';
import { type Phrase, phrase } from '../history/phrase.ts';
import { requireKnownOptions } from '../known-options.ts';

/** Options of `availability`. */
export interface AvailabilityOptions {
  /** Whether every operation on a node that is up must succeed; otherwise availability is only measured. */
  readonly demanded?: boolean;
}

/**
 * Checks availability in the sense of the CAP theorem (Gilbert and Lynch 2002): a non-failing node responds
 * to every request, whatever the network does. With `demanded`, an unsuccessful operation is reported as
 * *unavailable*, unless its node was dead, paused or had a disk fault, or the clients' connections to it were
 * broken.
 *
 * It also measures the fraction of successful operations on each side of a partition. A node is on the
 * majority side if it and the nodes that it can reach in both directions are more than half of all nodes.
 */
export function availability(options: AvailabilityOptions = {}): Checker {
  requireKnownOptions('availability', options, { demanded: 0 });
  const { demanded = false } = options;
  return {
    name: 'availability',
    about:
      'the fraction of operations that succeeded on each side of a partition; all must if availability is guaranteed',
    covers: [],
    check: (history) => checkAvailability(history, demanded),
  };
}

/** Time (ns) after a fault during which it still excuses a failure, because the process may be restarting. */
const RECOVERY_TIME = 3_000_000_000;

const SIDES = ['whole', 'majority', 'minority'] as const;
type Side = (typeof SIDES)[number];

const WHERE: Readonly<Record<Side, string>> = {
  whole: 'while there was no partition',
  majority: 'on the majority side of a partition',
  minority: 'on a minority side of a partition',
};

function checkAvailability(history: History, demanded: boolean): Verdict {
  const findings = new Findings(history);
  const { spans } = faultsOf(history);
  const sideOf = sidesOf(history, spans);
  const gone = permanentlyKilled(history);
  const nodeFaults = spans
    .filter(({ kind }) => kind.startsWith('process/') || kind.startsWith('disk/'))
    // A permanent kill never ends.
    .map((span) =>
      span.kind === 'process/kill' && gone.has(span.node ?? '')
        ? { ...span, end: Number.POSITIVE_INFINITY }
        : span,
    );
  const unreachable = spans.flatMap((span) =>
    nodesCutFromClients(history, span).map((node) => ({ ...span, node })),
  );
  const excusing = [
    ...nodeFaults,
    ...unreachable,
    ...spans.flatMap((span) => gracefulRestart(history, span)),
  ];
  const tally = Object.fromEntries(SIDES.map((side) => [side, { operations: 0, ok: 0 }]));
  for (const op of operationsOf(history)) {
    const side = sideOf(op);
    const sum = tally[side]!;
    sum.operations++;
    if (op.outcome === 'ok' || rejectionOf(history.op(op.event)) === 'condition') sum.ok++;
    else if (demanded && !excusing.some((span) => excuses(span, op)))
      findings.add('unavailable', [op.event], () => unavailable(history, op, side), op.key);
  }
  const seen = SIDES.filter((side) => tally[side]!.operations > 0);
  const counts = Object.fromEntries(
    seen.flatMap((side) => Object.entries(tally[side]!).map(([what, n]) => [`${side} ${what}`, n])),
  );
  const notes = seen.map((side) => {
    const { operations, ok } = tally[side]!;
    const share = Math.floor((100 * ok) / operations);
    return `${WHERE[side]} ${ok} of ${count(operations, 'operation')} succeeded (${share} %)`;
  });
  const verdict = findings.verdict('availability', { counts, vacuous: [], details: { sides: tally } });
  return { ...verdict, ...(demanded ? { property: 'liveness' as const } : {}), notes };
}

/** Extends the span of a graceful restart or an upgrade to the node's next start. Returns nothing for other faults. */
function gracefulRestart(history: History, span: FaultSpan): FaultSpan[] {
  const { kind, node, from, to } = span;
  if (kind !== 'maintenance/restart' && kind !== 'maintenance/upgrade') return [];
  if (to < history.length && history.value(to) !== 'begun') return [];
  const { staysDown } = history.value(from) as { readonly staysDown?: boolean };
  for (let i = from; i < history.length; i++) {
    if (history.process[i] !== NEMESIS) continue;
    const f = history.fName(i);
    const value = history.value(i) as { readonly node?: string; readonly operation?: string } | null;
    const hasStarted = staysDown
      ? f === 'process/start' && value?.node === node
      : (f === MAINTENANCE_DONE || f === MAINTENANCE_FAILED) &&
        value?.operation === 'restart' &&
        history.node(i) === node;
    if (hasStarted || (f === 'heal' && history.type[i] !== INVOKE))
      return [{ ...span, end: history.time[i]! }];
  }
  return [{ ...span, end: Number.POSITIVE_INFINITY }];
}

/** Whether the fault can explain the operation's failure. */
function excuses({ node, begin, end }: FaultSpan, op: Operation): boolean {
  return node === op.node && begin <= op.endTime && op.startTime < end + RECOVERY_TIME;
}

function unavailable(history: History, op: Operation, side: Side): Phrase {
  const error = history.error(op.event);
  const outcome = Number.isFinite(op.endTime) ? 'did not succeed' : 'got no response';
  return phrase`${describeOp(history, op.event)} ${outcome}${error === undefined ? '' : ` (error: ${error})`}, although its node was up. The request was sent ${WHERE[side]}.`;
}

/** The name by which faults refer to all clients. */
const CLIENTS = 'clients';

/** The nodes whose connections with clients a fault cuts or resets. */
function nodesCutFromClients(history: History, { kind, from }: FaultSpan): string[] {
  const declared = findFaultDeclaration(kind);
  if (!kind.startsWith('network/') || declared === undefined || declared.isSlowdown) return [];
  const { grudge = {}, links = [] } = history.value(from) as {
    readonly grudge?: Grudge;
    readonly links?: readonly (readonly string[])[];
  };
  const cut = Object.entries(grudge).flatMap(([to, senders]) => senders.map((sender) => [to, sender]));
  const ends = [...cut, ...links].filter((link) => link.includes(CLIENTS)).flat();
  return ends.filter((node) => node !== CLIENTS);
}

type Grudge = Readonly<Record<string, readonly string[]>>;

/** Finds the side of the partition on which an operation's node was when the operation began. */
function sidesOf(history: History, spans: readonly FaultSpan[]): (op: Operation) => Side {
  const cuts = spans
    .filter(({ kind }) => kind === 'network/cut')
    .map(({ from, to }) => ({ from, to, grudge: (history.value(from) as { grudge: Grudge }).grudge }));
  const nodes = nodesOf(
    history,
    cuts.map(({ grudge }) => grudge),
  );
  const cache = new Map<string, Side>();
  return ({ begin, node }) => {
    const now = cuts.filter(({ from, to }) => from < begin && begin < to);
    if (now.length === 0 || node === undefined) return 'whole';
    const name = `${node} ${now.map(({ from }) => from).join()}`;
    const side =
      cache.get(name) ??
      sideUnder(
        now.map(({ grudge }) => grudge),
        nodes,
        node,
      );
    cache.set(name, side);
    return side;
  };
}

function sideUnder(grudges: readonly Grudge[], nodes: readonly string[], node: string): Side {
  const receives = (to: string, from: string) =>
    !grudges.some((grudge) => grudge[to]?.includes(from) ?? false);
  const within = nodes.filter((other) => other === node || (receives(node, other) && receives(other, node)));
  return 2 * within.length > nodes.length ? 'majority' : 'minority';
}

/** Every node that received a request or that a partition names. */
function nodesOf(history: History, grudges: readonly Grudge[]): string[] {
  const nodes = new Set<string>();
  for (let i = 0; i < history.length; i++) {
    const node = history.process[i] === NEMESIS ? undefined : history.node(i);
    if (node !== undefined) nodes.add(node);
  }
  for (const grudge of grudges)
    for (const [to, from] of Object.entries(grudge)) for (const node of [to, ...from]) nodes.add(node);
  nodes.delete(CLIENTS);
  return [...nodes];
}
