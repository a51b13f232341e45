import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { type Deadline, earlyReadBlindSpots, ZERO_DEADLINE } from '../deadline.ts';
import { Findings } from '../findings.ts';
import { formatValue, keySuffix, list, nameOp } from '../history/describe.ts';
import { permanentlyKilled } from '../history/faulty-nodes.ts';
import { finalReadsOf, healingOf, nodeOfOperation } from '../history/final-reads.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { byKey, type Operation, operationsOf } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { Replicas } from '../history/replicas.ts';
import { requireDeadline } from '../known-options.ts';
import { type Delivered, deliveredOf } from './delivered.ts';

/**
 * Checks strong eventual consistency (Shapiro, Preguiça, Baquero and Zawirski, Conflict-free replicated data
 * types, 2011). An operation's key identifies the replicated object.
 *
 * `read` returns `{ updates, state }`. `updates` lists the names of the delivered updates in any order, or is a
 * version vector: `{ n1: 5, n2: 0 }` means `n1:1` to `n1:5`. Equal states must have equal JSON apart from field
 * order, so a set must be a sorted array.
 *
 * Every other operation is an update. Its result is the update's unique name, `{ update: name }`, or null.
 *
 * *divergence* (safety): two reads have the same updates but different states. *undelivered* (liveness):
 * after all updates and faults have ended, a replica's last read lacks an update that was acknowledged or
 * that another replica has. *lost* (safety): no replica has an acknowledged update.
 */
export function strongEventual(deadline: Deadline = ZERO_DEADLINE): Checker {
  requireDeadline('strongEventual', deadline);
  return {
    name: 'strong-eventual',
    about: 'strong eventual consistency: replicas with the same updates have the same state, at all times',
    looksAt: ['read'],
    covers: ['*'],
    check: (history) => checkStrongEventual(history, deadline),
  };
}

/** A parsed read. */
interface Observation {
  readonly read: Operation;
  readonly updates: Delivered;
  readonly state: unknown;
}

function checkStrongEventual(history: History, deadline: Deadline): Verdict {
  const findings = new Findings(history);
  const healing = healingOf(history);
  const counts = { reads: 0, updates: 0, comparable: 0 };
  const unreadNodes = new Set<string>();
  let tooSoon = 0;
  const [operations, replicas] = [operationsOf(history), new Replicas(history)];
  for (const ops of byKey(operations).values()) {
    const reads = ops.filter((op) => op.f === 'read' && op.outcome === 'ok');
    const observations = new Map(reads.map((read) => [read, observationOf(history, read)]));
    counts.reads += reads.length;
    counts.updates += ops.filter((op) => op.f !== 'read' && op.outcome !== 'fail').length;
    counts.comparable += reportDivergence(history, findings, [...observations.values()]);
    const { byNode, early } = finalReadsOf(history, ops, healing, deadline.within);
    if (byNode.size === 0) tooSoon += early;
    for (const node of ops.map(nodeOfOperation)) if (!byNode.has(node)) unreadNodes.add(node);
    const finals = healing.faulty ? [] : [...byNode.values()].map((read) => observations.get(read)!);
    reportUndelivered(history, findings, ops, finals, replicas);
  }
  const details = { silentNodes: [...unreadNodes].sort() };
  const vacuous = [
    ...whyVacuous(counts),
    ...earlyReadBlindSpots(tooSoon, deadline, 'final read'),
    ...replicas.blindSpots(operations),
  ];
  return findings.verdict('strong-eventual', {
    compared: { count: counts.reads, unit: 'read' },
    counts,
    vacuous,
    details,
  });
}

function whyVacuous({ reads, updates, comparable }: Readonly<Record<string, number>>): string[] {
  if (reads === 0) return ['no read succeeded'];
  if (updates === 0) return ['no update succeeded'];
  return comparable === 0
    ? ['no two replicas had applied the same updates when they were read, so no states were compared']
    : [];
}

function observationOf(history: History, read: Operation): Observation {
  const value = read.result;
  const hasExpectedFields =
    typeof value === 'object' && value !== null && 'updates' in value && 'state' in value;
  const updates = hasExpectedFields ? deliveredOf(value.updates) : undefined;
  if (updates === undefined) throw malformed(history, read.event, 'an object { updates: [...], state }');
  return { read, updates, state: (value as { state: unknown }).state };
}

/** The name of an acknowledged update, or null. */
function nameOf({ result }: Operation): unknown {
  const named = typeof result === 'object' && result !== null && 'update' in result;
  return (named ? result.update : result) ?? null;
}

/**
 * Reports reads with equal updates and different states. Returns the number of reads compared with another
 * replica's.
 */
function reportDivergence(
  history: History,
  findings: Findings,
  observations: readonly Observation[],
): number {
  const first = new Map<string, Observation>();
  let comparable = 0;
  for (const observation of observations) {
    const other = first.get(observation.updates.key);
    if (other === undefined) {
      first.set(observation.updates.key, observation);
      continue;
    }
    if (nodeOfOperation(other.read) !== nodeOfOperation(observation.read)) comparable++;
    if (canonical(other.state) === canonical(observation.state)) continue;
    const explain = () => {
      const n = observation.updates.size;
      const same = n === 0 ? 'no updates' : n === 1 ? 'the same single update' : `the same ${n} updates`;
      return phrase`${nameOp(history, other.read.event)} returned the state ${formatValue(other.state)}${keySuffix(observation.read.key)}, and
        ${nameOp(history, observation.read.event)} returned ${formatValue(observation.state)}. But at both reads, ${nodesOf(other, observation)} applied ${same}.`;
    };
    findings.add('divergence', [other.read.event, observation.read.event], explain, observation.read.key);
  }
  return comparable;
}

function nodesOf(a: Observation, b: Observation): string {
  const [one, two] = [nodeOfOperation(a.read), nodeOfOperation(b.read)];
  return one === two ? `${one} had` : `${one} and ${two} had`;
}

/** Serializes a value as JSON with sorted fields. */
function canonical(value: unknown): string {
  return JSON.stringify(value ?? null, (_, each: unknown) =>
    typeof each === 'object' && each !== null && !Array.isArray(each)
      ? Object.fromEntries(Object.entries(each).sort(([a], [b]) => (a < b ? -1 : 1)))
      : each,
  );
}

/** Reports the updates that are missing from a final read. */
function reportUndelivered(
  history: History,
  findings: Findings,
  ops: readonly Operation[],
  finals: readonly Observation[],
  replicas: Replicas,
): void {
  const sources = new Map<unknown, { readonly update: unknown; readonly op: Operation }>();
  // An update made on a permanently crashed replica may be lost with it. Only survivors must deliver.
  const gone = permanentlyKilled(history);
  for (const op of ops) {
    const kept = op.f !== 'read' && replicas.doubted(op).outcome === 'ok';
    const update = kept ? nameOf(op) : null;
    if (update !== null) sources.set(identity(update), { update, op });
  }
  for (const { read, updates } of finals) {
    for (const update of updates.latest) {
      const id = identity(update);
      if (!sources.has(id)) sources.set(id, { update, op: read });
    }
  }
  const read = new Set(finals.map((observation) => nodeOfOperation(observation.read)));
  const named = [...history.columns.nodeNames, ...ops.map(nodeOfOperation)];
  const isComplete = named.every((node) => read.has(node) || gone.has(node) || !replicas.hasClients(node));
  for (const [id, { update, op }] of sources) {
    const without = finals.filter(({ updates }) => !updates.has(id));
    if (without.length === 0) continue;
    const nodes = list(without.map(({ read }) => nodeOfOperation(read)));
    const last = without[0]!.read;
    const explain = () => {
      const known =
        op.f === 'read'
          ? phrase`${nameOp(history, op.event)} shows that ${nodeOfOperation(op)} had applied update ${formatValue(update)}`
          : phrase`${nameOp(history, op.event)} was acknowledged as update ${formatValue(update)}`;
      return phrase`${known}. But after all updates and faults had ended, that update was missing on ${nodes}, as
        ${nameOp(history, last.event, 'final read')} shows.`;
    };
    const isLost = isComplete && without.length === finals.length;
    findings.add(isLost ? 'lost' : 'undelivered', [op.event, last.event], explain, op.key);
  }
}
