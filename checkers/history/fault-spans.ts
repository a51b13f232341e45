import { RESTART } from '../../histories/fault-events.ts';
import type { History } from '../../histories/history.ts';
import { INVOKE, type Nanos, NEMESIS } from '../../histories/op.ts';
import { withoutLinks } from '../../src/core/faults/grudge.ts';
import { findFaultDeclaration } from '../../src/core/faults/kinds.ts';
import { REPAIRS } from '../../src/core/faults/repair.ts';
import { linksIn, withLinks } from './fault-links.ts';

/** One fault, from its injection to its repair. */
export interface FaultSpan {
  /** The name of the nemesis operation, such as `network/cut` or `process/kill`. */
  readonly kind: string;
  readonly node: string | undefined;
  /** Index of the nemesis's invocation: the fault may have begun at any time after it. */
  readonly from: number;
  /** Index of the event that completes its repair, or the history's length if it was never repaired. */
  readonly to: number;
  readonly begin: Nanos;
  /** The time of the repair, or infinity if the fault was never repaired. */
  readonly end: Nanos;
  /** Set if `exactSpansOf` has split the fault: its parameters, with the links that it affected during this span. */
  readonly part?: object;
}

export interface Faults {
  /** The faults, in injection order. */
  readonly spans: readonly FaultSpan[];
  /** The last error for each kind of fault that could not be injected. Failed attempts have no span. */
  readonly refused: ReadonlyMap<string, string>;
}

/** The faults that each repair ends, including Jepsen's. In Jepsen, `start` can be either a fault or a repair. */
const FAULTS_BY_REPAIR: Readonly<Record<string, readonly string[]>> = {
  ...REPAIRS,
  stop: ['start'],
  start: ['kill'],
  resume: ['pause'],
  reset: ['bump', 'strobe'],
};

interface OpenSpan {
  readonly kind: string;
  readonly from: number;
  readonly begin: Nanos;
  readonly value: FaultValue;
  readonly isPart?: boolean;
}

/** The fields of a nemesis operation's value that match a repair to its fault. */
interface FaultValue {
  readonly node?: string;
  readonly grudge?: unknown;
  readonly links?: unknown;
  readonly lasts?: number;
}

/**
 * Extracts the faults from the nemesis's operations, by function name. `heal` ends every fault. A repair that names a
 * node, a grudge (the partition's blocked pairs) or links ends only the faults with equal fields. Jepsen's `stop-x`
 * ends `start-x`. A strobe ends after its stated duration. Any function that is not a known repair counts as a fault.
 * The span of a fault that is repaired link by link is therefore an upper bound. Verdicts depend on these spans; reports use `exactSpansOf`.
 */
export function faultsOf(history: History): Faults {
  let faults = cache.get(history);
  if (faults === undefined) cache.set(history, (faults = readFaults(history, false)));
  return faults;
}

/**
 * Like `faultsOf`, but a network fault's span ends as soon as one of its links is repaired. The remaining links continue as a new span,
 * unless another partition cuts them too. A fault that `heal` ends does not last until the nodes are ready.
 */
export function exactSpansOf(history: History): readonly FaultSpan[] {
  let spans = exactCache.get(history);
  if (spans === undefined) {
    spans = readFaults(history, true)
      .spans.filter(({ part, begin, end }) => part === undefined || end > begin)
      .map((span) => ({ ...span, end: Math.min(span.end, healedAt(span, history)) }))
      .sort((a, b) => a.begin - b.begin);
    exactCache.set(history, spans);
  }
  return spans;
}

/** Healing first undoes the faults, then restarts the dead nodes, and completes when all nodes are ready members. */
function healedAt({ kind, node, to, end }: FaultSpan, history: History): Nanos {
  const repair = findFaultDeclaration(kind)?.repair;
  if (!repair || repair === 'members/join' || to === history.length || history.fName(to) !== 'heal')
    return end;
  const invocation = history.pair[to]!;
  if (repair !== 'process/start') return history.time[invocation]!;
  for (let i = invocation; i < to; i++)
    if (history.fName(i) === RESTART && history.node(i) === node) return history.time[i]!;
  return end;
}

/** The completion of a fault that found no process or file to hit. Undefined for all other faults. */
export function missOf({ from }: FaultSpan, history: History): string | undefined {
  const result = history.pair[from]! < 0 ? undefined : history.value(history.pair[from]!);
  return ['was dead', 'no such file', 'no such process'].find((miss) => miss === result);
}

/** False for a fault whose completion or repair reports that it hit nothing: no process, no file, or no packet. */
export function hadEffect(span: FaultSpan, history: History): boolean {
  const { kind, to, part } = span;
  if (missOf(span, history) !== undefined) return false;
  const repair =
    kind === 'network/cut' && part === undefined && to < history.length ? history.value(to) : undefined;
  return (repair as { readonly lostToCuts?: number } | null | undefined)?.lostToCuts !== 0;
}

/** Cached, because several checkers need the faults of the same history. */
const cache = new WeakMap<History, Faults>();
const exactCache = new WeakMap<History, readonly FaultSpan[]>();

function readFaults(history: History, splits: boolean): Faults {
  const spans: FaultSpan[] = [];
  const refused = new Map<string, string>();
  let open: OpenSpan[] = [];
  const close = (span: OpenSpan, to: number): void => {
    const { kind, from, begin, value } = span;
    const repaired = to < history.length ? history.time[to]! : Number.POSITIVE_INFINITY;
    const end = Math.min(repaired, begin + (value.lasts ?? Number.POSITIVE_INFINITY));
    spans.push({ kind, node: value.node, from, to, begin, end, ...(span.isPart && { part: value }) });
  };
  const repairLinks = (f: string, repair: FaultValue, to: number): void => {
    const repaired = linksIn(repair);
    const affected = open.filter(
      ({ kind, value }) =>
        FAULTS_BY_REPAIR[f]?.includes(kind) &&
        withoutLinks(repaired, linksIn(value)).length < repaired.length,
    );
    open = open.filter((span) => !affected.includes(span));
    for (const span of affected) {
      const remaining = withoutLinks(linksIn(span.value), repaired);
      close(remaining.length > 0 ? { ...span, isPart: true } : span, to);
      const cuts = span.kind === 'network/cut' ? open.filter(({ kind }) => kind === span.kind) : [];
      const links = withoutLinks(
        remaining,
        cuts.flatMap(({ value }) => linksIn(value)),
      );
      if (links.length > 0)
        open.push({ ...span, begin: history.time[to]!, value: withLinks(span.value, links), isPart: true });
    }
  };
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS || history.type[i] !== INVOKE) continue;
    const done = history.pair[i]! < 0 ? history.length : history.pair[i]!;
    const error = done < history.length ? history.error(done) : undefined;
    const f = history.fName(i);
    const value = faultValue(history.value(i));
    if (error !== undefined) {
      if (!isRepair(f, open)) refused.set(f, error);
    } else if (isRepair(f, open)) {
      const ended = open.filter((span) => endsFault(f, value, span));
      open = open.filter((span) => !ended.includes(span));
      for (const span of ended) close(span, done);
      if (splits && done < history.length) repairLinks(f, value, done);
    } else {
      const span = { kind: f, from: i, begin: history.time[i]!, value };
      if (findFaultDeclaration(f)?.repair === null) close(span, done);
      else open.push(span);
    }
  }
  for (const span of open) close(span, history.length);
  return { spans: spans.sort((a, b) => a.from - b.from), refused };
}

function faultValue(value: unknown): FaultValue {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return {};
  return value;
}

/** `start` is a repair only after a kill. Other repairs count even if no fault is active. */
function isRepair(f: string, open: readonly OpenSpan[]): boolean {
  if (f === 'start') return open.some((span) => span.kind === 'kill');
  return f === 'heal' || f in FAULTS_BY_REPAIR || f.startsWith('stop-');
}

function endsFault(f: string, repair: FaultValue, { kind, value }: OpenSpan): boolean {
  if (f === 'heal') return true;
  if (f.startsWith('stop-')) return kind === `start-${f.slice('stop-'.length)}`;
  return (
    FAULTS_BY_REPAIR[f]!.includes(kind) &&
    (repair.node === undefined || repair.node === value.node) &&
    matches(repair.grudge, value.grudge) &&
    matches(repair.links, value.links)
  );
}

/** Whether a repair's field matches the fault's. An absent field matches any value. */
function matches(repairField: unknown, faultField: unknown): boolean {
  return (
    repairField === undefined ||
    repairField === faultField ||
    JSON.stringify(repairField) === JSON.stringify(faultField)
  );
}
