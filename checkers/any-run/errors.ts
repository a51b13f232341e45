import type { History } from '../../histories/history.ts';
import { FAIL, INVOKE, NEMESIS } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { requireNoOptions } from '../known-options.ts';

/** A group of errors that differ only in the numbers they contain. */
export interface ErrorGroup {
  /** The first such error, as recorded in the history. */
  readonly error: string;
  /** Names of the operations that ended with this error, in order of appearance. */
  readonly functions: readonly string[];
  readonly fail: number;
  readonly info: number;
  /** Index of the first completion with this error. */
  readonly first: number;
  /**
   * Whether this is free text, such as an exception's message, and not one of the short codes by which clients
   * classify errors.
   */
  readonly unhandled: boolean;
}

/**
 * Matches an error code such as `timeout` or `no-connection`. Text with spaces or punctuation is a free-form
 * message.
 */
const ERROR_CODE = /^[\w./-]+$/;

/**
 * Groups the errors of client operations, most frequent first, with unclassified errors listed separately.
 * Always valid. `details.groups` is an array of `ErrorGroup`.
 */
export function errors(options?: never): Checker {
  requireNoOptions('errors', options);
  return {
    name: 'errors',
    about: 'groups the errors of client operations, and lists the unexpected ones; always valid',
    covers: [],
    check: checkErrors,
  };
}

function checkErrors(history: History): Verdict {
  const groups = errorGroups(history);
  const total = (some: readonly ErrorGroup[]) => some.reduce((sum, { fail, info }) => sum + fail + info, 0);
  const unhandled = total(groups.filter((group) => group.unhandled));
  return {
    checker: 'errors',
    valid: true,
    anomalies: [],
    counts: { errors: total(groups), unhandled, kinds: groups.length },
    vacuous: [],
    details: { groups },
  };
}

/** Groups the errors of client operations, most frequent first. */
export function errorGroups(history: History): ErrorGroup[] {
  const groups = new Map<string, Mutable<ErrorGroup>>();
  for (let i = 0; i < history.length; i++) {
    const error = history.error(i);
    if (error === undefined || history.process[i] === NEMESIS || history.type[i] === INVOKE) continue;
    const group = groupFor(groups, error, history.origin(i));
    const f = history.fName(i);
    if (!group.functions.includes(f)) group.functions = [...group.functions, f];
    if (history.type[i] === FAIL) group.fail++;
    else group.info++;
  }
  return [...groups.values()].sort((a, b) => b.fail + b.info - a.fail - a.info || a.first - b.first);
}

/** An error without its numbers, because ports, line numbers, ids and times vary. */
export function errorPattern(error: string): string {
  return error.replace(/0x[\da-f]+|\d+/gi, '#');
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

function groupFor(
  groups: Map<string, Mutable<ErrorGroup>>,
  error: string,
  index: number,
): Mutable<ErrorGroup> {
  const pattern = errorPattern(error);
  let group = groups.get(pattern);
  if (group === undefined) {
    group = { error, functions: [], fail: 0, info: 0, first: index, unhandled: !ERROR_CODE.test(error) };
    groups.set(pattern, group);
  }
  return group;
}
