// Classifies statements by their text.

import { ANYTHING } from '../../../src/core/protocols/call.ts';
import { DISK } from '../outcome.ts';
import { statementOf } from './call-text.ts';
import { withShortIds } from './report-lines.ts';
import type { Step } from './timeline.ts';

/** Names the data that a step writes. */
export function dataOf({ writes, to }: Step): string {
  const names = writes.filter((name) => !name.endsWith(ANYTHING));
  return names.length === 0
    ? to
    : names
        .slice(0, 2)
        .map((name) => `\`${withShortIds(name)}\``)
        .join(' and ');
}

/** Names the data that one step has read and another has changed. A transaction of SQLite shows only its file. */
export function dataRead(read: Step, change: Step): string {
  const common = change.writes.filter((name) => read.reads.includes(name));
  return dataOf({
    ...read,
    writes: common.length > 0 ? common : read.reads.map((name) => name.replace(/\/\*$/, '')),
  });
}

export function isSql({ text }: Step): boolean {
  return /^(insert into|update \S+ .*set |delete from|replace into|with |commit)/i.test(text);
}

export function isSqlite({ to, pattern }: Step): boolean {
  return to === DISK && pattern.startsWith('transaction ');
}

export function isInsert({ text }: Step): boolean {
  return /^(insert|mkdir)\b|\.insert\w*\(/i.test(text) && !/\bdo update\b|\bon duplicate key\b/i.test(text);
}

export function isCacheWrite({ text }: Step): boolean {
  return /^(p?setex|set|hm?set|mset) /i.test(text);
}

/** Whether a write only adds to the stored values, so that it overwrites nothing. */
export function isRelative({ text }: Step): boolean {
  const assignments = /\bset (.*?)( where | returning |$)/is.exec(text)?.[1]?.split(', ') ?? [];
  return (
    /^h?(incr|decr)/i.test(text) ||
    (/^update/i.test(text) && assignments.every((one) => /^(\S+) = \1 ?[-+]/.test(one)))
  );
}

/** The columns that an UPDATE changes relative to their stored values. */
export function incrementedColumnsOf({ text }: Step): string[] {
  return [...text.matchAll(/(?:\bset|,) (\w+) = \1 ?[-+]/gi)].map(([, column]) => column!);
}

/** Whether a call takes an item out of a queue. */
export function isDequeue({ text }: Step): boolean {
  return /^(b?[lr]pop|spop|b?zpop(min|max)|b?[lz]mpop) |^delete\b.*\bskip locked\b/i.test(text);
}

/** Whether two statements select their rows by the same columns, but with other values. */
export function haveOtherRows(a: Step, b: Step): boolean {
  const [one, other] = [a, b].map(
    (step) =>
      / where (.*?)( returning |$)/is.exec(
        statementOf(step, (value) => `'${JSON.stringify(value).replaceAll("'", '')}'`),
      )?.[1],
  );
  const shapeOf = (condition: string) => condition.replace(/'[^']*'|\d+/g, '?');
  return one !== undefined && other !== undefined && one !== other && shapeOf(one) === shapeOf(other);
}
