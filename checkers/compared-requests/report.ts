import {
  type ApiCaveat,
  type ApiRequest,
  type Contents,
  comparable,
  isSame,
} from '../../histories/compared-operations.ts';
import type { History } from '../../histories/history.ts';
import { losesUnsyncedWrites } from '../../src/core/faults/kinds.ts';
import { describeDifference } from '../comparison/describe-difference.ts';
import { type Difference, differencesBetween } from '../comparison/differences.ts';
import type { AnomalyDetails, Findings } from '../findings.ts';
import type { AnomalyName } from '../glossary/anomalies.ts';
import { type FaultSpan, faultsOf } from '../history/fault-spans.ts';
import type { Operation } from '../history/operations.ts';
import { phrase, type Words } from '../history/phrase.ts';

/** Maximum numbers of differences that a message describes, and of related requests in a counterexample. */
const MAX_DIFFERENCES = 3;
const MAX_REQUESTS = 8;

interface Sides<T> {
  readonly actual: T;
  readonly expected: T;
}

/** Turns differences into anomalies. */
export class Report {
  readonly blindSpots: string[] = [];
  private readonly requests: readonly Operation[];
  private readonly findings: Findings;
  /** The first fault that may explain any later difference. After a clock fault, data may expire at different times on different nodes. */
  private readonly excuse: FaultSpan | undefined;
  /** The first fault after which a response may be stale. */
  private readonly staleAfter: FaultSpan | undefined;

  constructor(
    history: History,
    operations: readonly Operation[],
    findings: Findings,
    caveats: readonly ApiCaveat[],
  ) {
    this.requests = operations.filter(({ f, outcome }) => f === 'request' && outcome !== 'fail');
    this.findings = findings;
    const { spans } = faultsOf(history);
    const mayLose = caveats.includes('unsynced-writes');
    this.excuse = spans.find(
      ({ kind }) => kind.startsWith('clock/') || (mayLose && losesUnsyncedWrites(kind)),
    );
    const isCluster = operations.some(({ node }) => node !== operations[0]!.node);
    this.staleAfter = isCluster && caveats.includes('stale-responses') ? spans[0] : undefined;
  }

  /** Whether the server's caveats permit a stale response to this request. */
  mayBeStale({ event }: Operation): boolean {
    return this.staleAfter !== undefined && event > this.staleAfter.from;
  }

  response(request: Operation, sentence: Words, sides: Sides<unknown>): void {
    this.add('wrong-response', [request], sentence, sides, {
      subtype: (request.argument as ApiRequest).command,
    });
  }

  /** Reports different contents. The counterexample includes the latest requests that name the first differing entry. */
  contents(
    kind: AnomalyName,
    ops: readonly Operation[],
    sentence: Words,
    sides: Sides<Contents>,
    evidence?: AnomalyDetails,
  ): void {
    const entries = differingEntries(sides.actual, sides.expected).map((name) => name.split(' '));
    const kinds = new Set(entries.flatMap((words) => (words.length > 1 ? words[0]! : [])));
    const name = new RegExp(`(?<!\\w)${entries[0]?.at(-1)?.replace(/\W/g, '.')}(?!\\w)`);
    const related = this.requests
      .filter(({ begin, argument }) => begin < ops.at(-1)!.begin && name.test(JSON.stringify(argument)))
      .slice(-MAX_REQUESTS);
    const subtype = kinds.size === 1 ? [...kinds][0] : undefined;
    // A loss after a fault may hit any field. Without a fault, each field that differs has its own bug.
    const field = kind === 'wrong-contents' || subtype === undefined ? undefined : firstFieldOf(sides);
    const subtypes =
      field === undefined ? { subtype } : { subtype: `${subtype} ${field}`, formerSubtypes: [subtype!] };
    this.add(kind, [...related, ...ops], sentence, sides, evidence ?? subtypes);
  }

  private add(
    kind: AnomalyName,
    ops: readonly Operation[],
    sentence: Words,
    { actual, expected }: Sides<unknown>,
    evidence: AnomalyDetails,
  ): void {
    if (this.excuse !== undefined && ops.at(-1)!.event > this.excuse.from) {
      const cause = this.excuse.kind.startsWith('clock/') ? 'a clock fault' : 'the loss of unsynced writes';
      this.blindSpots.push(`a difference (${kind}) was ignored, because ${cause} may explain it`);
      return;
    }
    const all = differencesBetween(comparable(actual), comparable(expected)).map(described);
    const more = all.length > MAX_DIFFERENCES ? [`and ${all.length - MAX_DIFFERENCES} more`] : [];
    this.findings.add(
      kind,
      ops.map(({ event }) => event),
      () => phrase`${sentence}: ${[...all.slice(0, MAX_DIFFERENCES), ...more].join('; ')}.`,
      undefined,
      () => evidence,
    );
  }
}

/** The innermost field of an entry in which the first difference lies. Keys of the data, such as `g0` or `17`, are not fields. */
function firstFieldOf({ actual, expected }: Sides<Contents>): string | undefined {
  const [difference] = differencesBetween(comparable(actual), comparable(expected));
  const [, ...fields] = difference?.path.replaceAll('[]', '').split('.') ?? [];
  return fields.findLast((name) => /^[a-z][a-z_]{2,23}$/i.test(name));
}

function described(difference: Difference): string {
  const { path, kind } = difference;
  // A field that only one side has reads better as a value that is absent.
  const isField = kind === 'presence' && !path.endsWith('[]');
  return `${path || 'it'} ${describeDifference(isField ? { ...difference, kind: 'value' } : difference)}`;
}

/** The names of the entries that differ. */
export function differingEntries(actual: Contents, expected: Contents): string[] {
  const [a, b] = [comparable(actual), comparable(expected)] as [Contents, Contents];
  return Object.keys({ ...a, ...b }).filter((name) => !isSame(a[name], b[name]));
}
