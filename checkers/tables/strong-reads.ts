import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';

const FUNCTIONS = ['write', 'read', 'strong-read'];

/**
 * Compares lookups during faults with complete listings at the end (Jepsen's `dirty-read` for Elasticsearch
 * and Crate). Operations: `write` (value: a new record), `read` (value: the record to look up; `ok` if found)
 * and, once per client at the end, `strong-read` (completion value: an array of all records).
 *
 * *dirty-read*: a read found a record that no strong read contains. *lost*: no strong read contains an
 * acknowledged record. *unconverged*: only some strong reads contain a record.
 */
export function strongReads(options?: never): Checker {
  requireNoOptions('strongReads', options);
  return {
    name: 'strong-reads',
    about: 'every record that was read or acknowledged is in every final read',
    looksAt: FUNCTIONS,
    check: checkStrongReads,
  };
}

function checkStrongReads(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { writes: 0, reads: 0, strongReads: 0 };
  for (const [, ops] of operationsByKey(history, FUNCTIONS)) {
    const done = ops.filter(({ outcome }) => outcome === 'ok');
    const strong = done.filter(({ f }) => f === 'strong-read');
    const held = strong.map((read) => {
      if (!Array.isArray(read.result)) throw malformed(history, read.event, 'an array of all records');
      return new Set(read.result.map(identity));
    });
    counts.strongReads += strong.length;
    counts.writes += done.filter(({ f }) => f === 'write').length;
    counts.reads += done.filter(({ f }) => f === 'read').length;
    for (const [record, found] of recordsOf(done)) {
      const mayLack = ({ begin }: Operation) => found.op.f !== 'strong-read' && begin < found.op.end;
      const without = strong.find((read, i) => !held[i]!.has(record) && !mayLack(read));
      const holder = strong.find((_, i) => held[i]!.has(record));
      if (without !== undefined) report(history, findings, { ...found, without, holder });
    }
  }
  const vacuous =
    counts.strongReads === 0 ? ['no strong read succeeded, so lost and dirty writes could go unnoticed'] : [];
  return findings.verdict('strong-reads', {
    compared: { count: counts.strongReads, unit: 'strong read' },
    counts,
    vacuous,
  });
}

interface Found {
  readonly record: unknown;
  /** The first operation that found or wrote the record. */
  readonly op: Operation;
}

/** Every record that was acknowledged, found or listed. */
function recordsOf(done: readonly Operation[]): Map<unknown, Found> {
  const records = new Map<unknown, Found>();
  for (const op of done) {
    const found =
      op.f === 'strong-read'
        ? (op.result as readonly unknown[])
        : [op.f === 'write' ? op.argument : op.result];
    for (const record of found) {
      const id = identity(record);
      if (id !== null && !records.has(id)) records.set(id, { record, op });
    }
  }
  return records;
}

/** A record that the strong read `without` lacks. `holder` is a strong read that contains it, if any. */
interface Missing extends Found {
  readonly without: Operation;
  readonly holder: Operation | undefined;
}

function report(history: History, findings: Findings, { record, op, without, holder }: Missing): void {
  const event = () => describeOp(history, op.event);
  const missing = () => describeOp(history, without.event);
  const value = () => formatValue(record);
  if (holder !== undefined) {
    const explain = () =>
      phrase`The final strong reads disagree about ${value()}: ${describeOp(history, holder.event)} contains it, but ${missing()} does not.`;
    findings.add('unconverged', [op.event, holder.event, without.event], explain, op.key);
  } else if (op.f === 'write') {
    const explain = () =>
      phrase`${event()} was acknowledged, but no final strong read contains ${value()}. See ${missing()}.`;
    findings.add('lost', [op.event, without.event], explain, op.key);
  } else {
    const explain = () =>
      phrase`${event()} found ${value()}, but no final strong read contains it, so it was never committed. See ${missing()}.`;
    findings.add('dirty-read', [op.event, without.event], explain, op.key);
  }
}
