import type { History } from '../../histories/history.ts';
import { isInternalError } from '../../histories/internal-errors.ts';
import { MAINTENANCE_FAILED } from '../../histories/maintenance-events.ts';
import { FAIL, INVOKE, NEMESIS } from '../../histories/op.ts';
import { destroys, explains } from '../../src/core/faults/kinds.ts';
import { blindSpot, blindSpotVerdictFields } from '../blind-spot.ts';
import type { Anomaly, BlindSpot, Checker, Verdict } from '../checker.ts';
import { count, list } from '../history/describe.ts';
import { faultsOf, hadEffect } from '../history/fault-spans.ts';
import { errorGroups, errorPattern } from './errors.ts';

/** Jepsen's faults that damage stored data. */
const CORRUPTING_FAULT = /corrupt|bit-?flip|truncate/;

/** PostgreSQL gives some failed writes no code of their own, so they get its default, XX000. */
const FAILED_WRITE = /XX000: could not write/;

/** Options of `serverErrors`. */
export interface ServerErrorsOptions {
  /** Whether the test has declared each definite failure as expected, as a function test does with `fails`. */
  readonly expectsFailures?: boolean;
  /** The host of a function test's own process. The errors of its operations may come from any node. */
  readonly clientHost?: string;
  /** Whether clients record the errors that they know as codes, so that any other error is unexpected. */
  readonly hasErrorCodes?: boolean;
}

/** Why an internal error is not a violation. It has neither field if the error is a violation. */
interface Excuse {
  /** The fault that explains the error. */
  readonly fault?: string;
  /** An uncertain explanation, which makes the error a blind spot. */
  readonly doubt?: string;
}

/** The internal errors that differ only in their numbers. */
interface Group extends Excuse {
  readonly error: string;
  readonly first: number;
  /** The name of the first operation that ended with the error. */
  readonly operation: string;
  count: number;
}

/**
 * Reports errors that mean corruption or an internal failure of a server as `internal-error`, unless an injected fault has corrupted
 * data before. If only other nodes were corrupted, the error is a blind spot. So is every unexpected error in a run without faults.
 */
export function serverErrors(options: ServerErrorsOptions = {}): Checker {
  return {
    name: 'server-errors',
    about: 'finds errors that mean corruption or an internal failure of a server',
    covers: [],
    check: (history) => checkServerErrors(history, options),
  };
}

/** Returns the checker only if the history has an internal error, so that other histories get no further verdict. */
export function serverErrorsIfAny(history: History, options: ServerErrorsOptions = {}): Checker[] {
  return internalErrors(history, options).length === 0 ? [] : [serverErrors(options)];
}

function checkServerErrors(history: History, options: ServerErrorsOptions): Verdict {
  const groups = internalErrors(history, options);
  const unexplained = groups.filter(({ fault, doubt }) => fault === undefined && doubt === undefined);
  const notes = groups.flatMap(({ error, fault, count: times }) =>
    fault === undefined ? [] : [`${fault} explains ${count(times, 'error')}: ${error}`],
  );
  return {
    checker: 'server-errors',
    valid: unexplained.length === 0,
    anomalies: unexplained.map(anomalyOf),
    counts: { 'internal-error': unexplained.reduce((sum, group) => sum + group.count, 0) },
    ...blindSpotVerdictFields([
      ...groups.flatMap(doubtsAbout),
      ...(options.hasErrorCodes ? unexpectedErrors(history) : []),
    ]),
    ...(notes.length > 0 && { notes }),
  };
}

function internalErrors(history: History, options: ServerErrorsOptions): Group[] {
  const groups = new Map<string, Group>();
  const isInternal = new Map<string, boolean>();
  for (let i = 0; i < history.length; i++) {
    const [operation, error] = failureAt(history, i) ?? [];
    if (error === undefined) continue;
    if (!isInternal.has(error)) isInternal.set(error, isInternalError(error));
    if (!isInternal.get(error)) continue;
    const excuse = excuseFor(history, i, error, options);
    const key = `${excuse.fault} ${excuse.doubt} ${errorPattern(error)}`;
    if (!groups.has(key)) groups.set(key, { error, first: i, operation: operation!, ...excuse, count: 0 });
    groups.get(key)!.count++;
  }
  return [...groups.values()];
}

function excuseFor(history: History, i: number, error: string, options: ServerErrorsOptions): Excuse {
  const mayCause = (kind: string) =>
    destroys(kind, 'data') ||
    CORRUPTING_FAULT.test(kind) ||
    (explains(kind, 'disk-errors') && FAILED_WRITE.test(error));
  const causes = faultsOf(history).spans.filter(
    (span) => span.from < i && mayCause(span.kind) && hadEffect(span, history),
  );
  const node = history.op(i).node ?? (history.pair[i]! < 0 ? undefined : history.op(history.pair[i]!).node);
  const isAnyNode = node === undefined || node === options.clientHost;
  const local = causes.find((span) => isAnyNode || span.node === undefined || span.node === node);
  if (local !== undefined) return { fault: local.kind };
  // Replication can copy damaged data, and a node can relay the error of another node.
  const [remote] = causes;
  if (remote !== undefined)
    return {
      doubt: `no fault had damaged ${node}, but the ${remote.kind} on ${remote.node} may have spread`,
    };
  const isDeclared = options.expectsFailures && history.type[i] === FAIL;
  return isDeclared ? { doubt: 'no fault explains it, but the option fails declares it as expected' } : {};
}

function doubtsAbout({ doubt, error, operation, count: times }: Group): BlindSpot[] {
  if (doubt === undefined) return [];
  const text = `${count(times, 'operation')} (${operation}) ended with an error that means corruption or an internal failure; ${doubt}: ${error}`;
  return [blindSpot('excused-corruption', text)];
}

/** The name and the error of the client operation or the maintenance operation that ends at this event. */
function failureAt(history: History, i: number): readonly [string, string | undefined] | undefined {
  if (history.process[i] !== NEMESIS)
    return history.type[i] === INVOKE ? undefined : [history.fName(i), history.error(i)];
  if (history.fName(i) !== MAINTENANCE_FAILED) return undefined;
  const { operation, reason } = (history.value(i) ?? {}) as { operation?: string; reason?: string };
  return [operation ?? 'maintenance', reason];
}

function anomalyOf({ error, first, operation, count: times }: Group): Anomaly {
  const which = times === 1 ? `The operation ${operation}` : `${times} operations, first ${operation},`;
  const message = `${which} ended with an error that means corruption or an internal failure, although no fault had corrupted data: ${error}`;
  return { kind: 'internal-error', message, ops: [first], error };
}

function unexpectedErrors(history: History): BlindSpot[] {
  if (faultsOf(history).spans.length > 0) return [];
  return errorGroups(history)
    .filter(({ unhandled }) => unhandled)
    .map(({ error, functions, fail, info }) =>
      blindSpot(
        'ignored-error',
        `no fault was injected, but ${count(fail + info, 'operation')} (${list(functions)}) ended with an error that the client does not expect: ${error}`,
      ),
    );
}
