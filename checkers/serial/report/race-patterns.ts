// Names the pattern of a race, if the order of its calls proves it.

import { conflicts, writesWhatWasRead } from '../conflicts.ts';
import { DISK, NO_RESPONSE, type TrialOutcome } from '../outcome.ts';
import { stallOf } from '../stall.ts';
import { nameOfActor } from './call-text.ts';
import { insertRemedy, REMEDY_ACROSS_SYSTEMS, remediesFor } from './remedies.ts';
import { capitalized } from './report-lines.ts';
import {
  dataOf,
  dataRead,
  haveOtherRows,
  isCacheWrite,
  isInsert,
  isRelative,
  isSqlite,
} from './statements.ts';
import { isBoundary, isOtherSide, isWrite, type Step, transactionOf } from './timeline.ts';
import type { Diagnosis } from './trial-report.ts';

/** The key steps of a race, and the facts that its patterns need. */
export interface Race {
  readonly steps: readonly Step[];
  readonly outcome: TrialOutcome;
  /** Whether the data that a step overwrites has a wrong value, rather than a missing or a further row. */
  hasWrongValue(step: Step): boolean;
  /** Whether the data that a step touches differs from that of a serial run. */
  isDamaged(step: Step): boolean;
}

/** A diagnosis, with the steps whose data it is about if other data does not matter. */
export interface Pattern extends Diagnosis {
  readonly about?: readonly Step[];
}

/** A side reads, the other side changes that data, and the first side goes on. */
interface StaleRead {
  readonly read: Step;
  readonly change: Step;
  readonly later: readonly Step[];
}

export function diagnoseRace(race: Race): Pattern | undefined {
  const all = staleReadsIn(race);
  // The delayed side usually acts last, so its view is the stale one. The other side acts last if it has waited for a lock.
  const delayed = race.steps.find(({ delay }) => delay !== undefined)?.actor;
  const stale = all.filter(({ read }) => read.actor === (delayed ?? read.actor));
  const first = (diagnose: (one: StaleRead, race: Race) => Pattern | undefined) =>
    stale.map((one) => diagnose(one, race)).find((diagnosis) => diagnosis !== undefined);
  return (
    deadlock(race) ??
    starvation(race) ??
    first(staleCacheFill) ??
    earlyInvalidation(race) ??
    likeliest(
      stale.map((one) => writeAfterStaleRead(one, race)),
      race,
    ) ??
    writesAfterBothReads(race) ??
    uncommittedCheck(race) ??
    first(readSkew) ??
    first(actionAfterStaleRead) ??
    intermediateState(race) ??
    lateWrite(race) ??
    first(sharedWriteAfterStaleRead) ??
    likeliest(
      all.map((one) => writeAfterStaleRead(one, race)),
      race,
    )
  );
}

/** An inserted row with a wrong value, rather than a further row, follows from an outdated read of other data if there is one. */
function likeliest(patterns: readonly (Pattern | undefined)[], { hasWrongValue }: Race): Pattern | undefined {
  const first = patterns.find((pattern) => pattern !== undefined);
  const isConsequence = first?.name === 'check then insert' && first.about!.some(hasWrongValue);
  return (
    (isConsequence &&
      patterns.find((pattern) => /^(lost update|check then act)$/.test(pattern?.name ?? ''))) ||
    first
  );
}

function staleReadsIn({ steps, isDamaged }: Race): StaleRead[] {
  const statements = steps.filter((step) => !isBoundary(step));
  // A write inside a transaction is invisible until its commit.
  const visibleAt = (step: Step) => steps.indexOf(transactionOf(step, steps).at(-1)!);
  const all = statements.flatMap((read, i) =>
    statements
      .filter((change) => read.effect === 'none' && isOtherSide(read, change) && isWrite(change))
      .filter((change) => writesWhatWasRead(change, read) && visibleAt(change) > steps.indexOf(read))
      .map((change) => ({
        read,
        change,
        later: statements.slice(i + 1).filter(({ actor }) => actor === read.actor),
      })),
  );
  const hasFailed = ({ change, later }: StaleRead) =>
    later.some(({ pattern, result }) => pattern === change.pattern && result?.error !== undefined);
  const weightOf = (one: StaleRead) => 2 * Number(hasFailed(one)) + Number(isDamaged(one.change));
  return all
    .filter(({ read }) => read.actor !== '?')
    .sort((a, b) => weightOf(b) - weightOf(a) || steps.indexOf(b.read) - steps.indexOf(a.read));
}

function deadlock({ steps }: Race): Pattern | undefined {
  const victim = steps.find(({ result }) => /deadlock/i.test(result?.error ?? ''));
  return (
    victim && {
      name: 'deadlock',
      explanation: `Each transaction waited for a lock that the other held, so the database aborted ${nameOfActor(victim.actor)}.`,
      remedy:
        'Lock the rows in the same order everywhere, such as by ascending ID, or retry the aborted transaction.',
    }
  );
}

function starvation({ steps, outcome }: Race): Pattern | undefined {
  const hangs = Object.values(outcome.observations[0]!.responses).every(({ error }) => error === NO_RESPONSE);
  const count = (...kinds: Step['transaction'][]) =>
    steps.filter(({ transaction }) => kinds.includes(transaction)).length;
  const open = count('begin') - count('commit', 'rollback');
  const isIdle = hangs && open > 1 && steps.every(({ result }) => result !== undefined);
  if (!isIdle && stallOf(outcome) === undefined) return undefined;
  return {
    name: 'pool exhaustion',
    explanation:
      'The requests each hold a connection in an open transaction, and send nothing more. They most likely wait for a further connection of the same pool.',
    remedy:
      "Send every query inside a transaction through that transaction's connection, and not through the pool.",
  };
}

function staleCacheFill({ read, change, later }: StaleRead, { steps }: Race): Pattern | undefined {
  const isInvalidatedBefore = (fill: Step) =>
    steps
      .slice(0, steps.indexOf(fill))
      .some((other) => other.actor === change.actor && isWrite(other) && conflicts(other, fill));
  const fill = later.find((step) => step.to !== read.to && isCacheWrite(step) && isInvalidatedBefore(step));
  return (
    fill && {
      name: 'stale cache fill',
      explanation: `${who(read)} read ${dataRead(read, change)} before ${nameOfActor(change.actor)} changed it, and cached the old value as ${dataOf(fill)} after the invalidation.`,
      remedy:
        'Store a version with the entry and never replace a newer one, or put the version into the key.',
    }
  );
}

function earlyInvalidation({ steps }: Race): Pattern | undefined {
  for (const [i, removal] of steps.entries()) {
    if (!/^(del|unlink) /i.test(removal.text)) continue;
    const rest = steps.slice(i + 1);
    const fill = rest.find(
      (step) => isOtherSide(step, removal) && isCacheWrite(step) && conflicts(step, removal),
    );
    const change = rest.find(
      (step) => step.actor === removal.actor && step.to !== removal.to && isWrite(step),
    );
    if (
      fill &&
      change &&
      rest
        .slice(0, rest.indexOf(change))
        .some((step) => step.actor === fill.actor && writesWhatWasRead(change, step))
    )
      return {
        name: 'early invalidation',
        explanation: `${who(removal)} deleted ${dataOf(removal)} before it changed ${dataOf(change)}, and ${nameOfActor(fill.actor)} cached the old value in between.`,
        remedy: 'Invalidate the entry after the change has committed.',
      };
  }
  return undefined;
}

function writeAfterStaleRead({ read, change, later }: StaleRead, race: Race): Pattern | undefined {
  const { steps } = race;
  // The other side must have decided without seeing this write.
  const isUnseen = (step: Step) => steps.indexOf(transactionOf(step, steps).at(-1)!) > steps.indexOf(change);
  const writes = later.filter((step) => (isWrite(step) || step.result?.error) && isUnseen(step));
  const [both, data] = [`${who(read)} and ${nameOfActor(change.actor)}`, dataRead(read, change)];
  const otherReads = steps.filter((step) => step.actor === change.actor && step.effect === 'none');
  const isMutual = (write: Step) => otherReads.some((step) => writesWhatWasRead(write, step));
  const write =
    writes.find((step) => step.pattern === change.pattern) ?? writes.find((step) => conflicts(step, change));
  if (write && isInsert(write) && isInsert(change))
    return {
      name: 'check then insert',
      explanation: isMutual(write)
        ? `${both} both checked ${data} before either had ${write.to === DISK ? 'created' : 'inserted into'} it.`
        : `${who(read)} checked ${data}, and ${nameOfActor(change.actor)} inserted into it before ${nameOfActor(read.actor)} did.`,
      remedy: insertRemedy(read, write, steps),
      about: [change],
    };
  const skewed = writes.find(
    (step) => isWrite(step) && isMutual(step) && (!conflicts(step, change) || haveOtherRows(step, change)),
  );
  if (skewed && (write === undefined || write === skewed))
    return {
      name: 'write skew',
      explanation: `${both} each read data that the other then changed. They wrote different rows, so no lock or constraint stopped them.`,
      remedy:
        'Lock the rows that the check reads with SELECT … FOR UPDATE, or use SERIALIZABLE transactions and retry them.',
    };
  if (write === undefined || haveOtherRows(write, change)) return undefined;
  const remedies = remediesFor(write);
  const story = `${who(read)} read ${data}, ${nameOfActor(change.actor)} changed it, and ${nameOfActor(read.actor)} then`;
  return isOverwrite(write, race)
    ? {
        name: 'lost update',
        explanation: `${story} overwrote that change.`,
        remedy: remedies.update,
        about: [change],
      }
    : {
        name: 'check then act',
        explanation: `${story} acted on its outdated check.`,
        remedy: later.some((step) => isWrite(step) && step.to !== write.to)
          ? REMEDY_ACROSS_SYSTEMS
          : remedies.check,
      };
}

/** On a shared connection it is unknown which request has made a write, but both may still have read before any write. */
function writesAfterBothReads(race: Race): Pattern | undefined {
  const { steps } = race;
  const hasTwin = (step: Step, among: readonly Step[]) =>
    among.some((other) => isOtherSide(step, other) && other.pattern === step.pattern);
  const write = steps.find((step) => step.actor === '?' && isWrite(step) && hasTwin(step, steps));
  const reads = steps
    .filter((step) => write && step.effect === 'none' && writesWhatWasRead(write, step))
    .filter(
      (step) =>
        !steps.slice(0, steps.indexOf(step)).some((one) => isWrite(one) && writesWhatWasRead(one, step)),
    );
  const read = reads.find((step) => hasTwin(step, reads));
  if (write === undefined || read === undefined || race.outcome.mode !== 'pair') return undefined;
  const explanation = `A and B both read ${dataOf({ ...read, writes: read.reads })} before either had changed it, and then both wrote.`;
  if (isInsert(write))
    return { name: 'check then insert', explanation, remedy: insertRemedy(read, write, steps) };
  return isOverwrite(write, race)
    ? { name: 'lost update', explanation, remedy: remediesFor(write).update }
    : { name: 'check then act', explanation, remedy: remediesFor(write).check };
}

/** On a shared connection, the write that follows an outdated read belongs to neither side. */
function sharedWriteAfterStaleRead({ read, change }: StaleRead, { steps }: Race): Pattern | undefined {
  const write = steps
    .slice(steps.indexOf(change) + 1)
    .find((step) => step.actor === '?' && isWrite(step) && writesWhatWasRead(step, read));
  if (write === undefined || change.actor === '?') return undefined;
  return {
    name: 'check then act',
    explanation: `${who(read)} read ${dataRead(read, change)}, and ${nameOfActor(change.actor)} changed it. The next write, most likely by ${nameOfActor(read.actor)}, ignored that change.`,
    remedy: remediesFor(write).check,
  };
}

function isOverwrite(write: Step, { hasWrongValue }: Race): boolean {
  return hasWrongValue(write) && !/^(multi; )?(del|unlink|remove)/i.test(write.text) && !isRelative(write);
}

function uncommittedCheck({ steps }: Race): Pattern | undefined {
  const held = steps.find(({ heldAt, text }) => heldAt === 'commit' && /^insert\b.*\bselect\b/i.test(text));
  const other = held && steps.find((step) => isOtherSide(step, held) && step.pattern === held.pattern);
  return (
    other && {
      name: 'check then insert',
      explanation: `The check is part of the INSERT, but ${nameOfActor(other.actor)}'s statement could not see the row that ${nameOfActor(held.actor)} had not committed yet.`,
      remedy:
        'Add a unique constraint and handle its violation; a single statement is not isolated from concurrent inserts.',
    }
  );
}

function readSkew({ read, change, later }: StaleRead, { steps }: Race): Pattern | undefined {
  const changes = steps.filter((step) => step.actor === change.actor && isWrite(step));
  const second = later.find((step) =>
    changes.some((one) => writesWhatWasRead(one, step) && steps.indexOf(one) < steps.indexOf(step)),
  );
  if (second === undefined || later.some(isWrite) || read.to === DISK) return undefined;
  return {
    name: 'read skew',
    explanation: `${who(read)} made one read before ${nameOfActor(change.actor)} changed ${dataOf(change)} and another after it, and combined the two.`,
    remedy: 'Read everything in one statement, or in one REPEATABLE READ transaction.',
  };
}

function actionAfterStaleRead({ read, change, later }: StaleRead, { steps }: Race): Pattern | undefined {
  const action = later.find((step) => isWrite(step) && steps.indexOf(step) > steps.indexOf(change));
  return (
    action && {
      name: 'check then act',
      explanation: `${who(read)} read ${dataRead(read, change)}, ${nameOfActor(change.actor)} changed it, and ${nameOfActor(read.actor)} then wrote ${dataOf(action)} on the basis of its outdated read.`,
      remedy: 'Hold a lock from the read to the write, or make the write conditional on what was read.',
    }
  );
}

function intermediateState({ steps }: Race): Pattern | undefined {
  const delayed = steps.find(({ delay }) => delay !== undefined);
  const writes = steps.filter(
    (step) => step.actor === delayed?.actor && isWrite(step) && step.effect === 'write',
  );
  for (const [i, first] of writes.entries()) {
    const second = writes[i + 1];
    if (second === undefined || second.to !== first.to) continue;
    const between = steps.slice(steps.indexOf(first), steps.indexOf(second));
    const other = between.find((step) => isOtherSide(step, first) && conflicts(step, first));
    if (other === undefined) continue;
    const explanation = `${who(other)} ${isWrite(other) ? 'changed' : 'read'} ${dataOf(first)} between two writes of ${nameOfActor(first.actor)}.`;
    return first.to === DISK && !isSqlite(first)
      ? {
          name: 'non-atomic file write',
          explanation,
          remedy: 'Write a temporary file, and rename it into place.',
        }
      : {
          name: 'writes without a transaction',
          explanation,
          remedy: 'Make the writes in one transaction, and lock the row that they belong to.',
        };
  }
  return undefined;
}

function lateWrite({ steps, hasWrongValue }: Race): Pattern | undefined {
  const delayed = steps.find(({ delay }) => delay !== undefined);
  const late = steps
    .slice(steps.indexOf(delayed!))
    .find((step) => step.actor === delayed?.actor && isWrite(step) && hasWrongValue(step));
  const earlier =
    late &&
    steps
      .slice(0, steps.indexOf(late))
      .findLast((step) => isOtherSide(step, late) && isWrite(step) && conflicts(step, late));
  if (earlier === undefined || haveOtherRows(late!, earlier) || isRelative(late!) || isInsert(late!))
    return undefined;
  return {
    name: 'late write',
    explanation: `${who(late!)} overwrote the newer value that ${nameOfActor(earlier.actor)} had written to ${dataOf(late!)}.`,
    remedy:
      'Make the write conditional on the state that it expects, or make it before the other work can begin.',
  };
}

function who({ actor }: Step): string {
  return capitalized(nameOfActor(actor));
}
