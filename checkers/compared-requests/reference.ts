import {
  type ApiRequest,
  type ComparedContents,
  isSame,
  isVolatile,
  type Responded,
} from '../../histories/compared-operations.ts';
import type { History } from '../../histories/history.ts';
import { killsProcess } from '../../src/core/faults/kinds.ts';
import { nameOp } from '../history/describe.ts';
import { type FaultSpan, faultsOf, hadEffect } from '../history/fault-spans.ts';
import type { Operation } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { differingEntries, type Report } from './report.ts';

/**
 * Compares responses and contents with those of the reference node, up to the first difference. Returns the numbers of equal
 * results, and the commands of the responses that had nothing to compare.
 *
 * An indeterminate request that a dump does not show may still take effect later, and would then explain any difference. It
 * cannot once the server has confirmed a fence, or all nodes have been killed.
 */
export function checkReference(
  history: History,
  operations: readonly Operation[],
  report: Report,
): { readonly responses: number; readonly contents: number; readonly volatile: readonly string[] } {
  const equal = { responses: 0, contents: 0, volatile: [] as string[] };
  const isExtinct = extinctionIn(history, operations);
  /** The indeterminate requests since the last comparison, and the earlier ones that may still take effect. */
  let recent: Operation[] = [];
  let earlier: Operation[] = [];
  let wrongResponse: Operation | undefined;
  let isLastCompared = true;
  for (const op of operations) {
    if (op.f === 'request' && op.outcome === 'info') recent.push(op);
    if (op.outcome !== 'ok') continue;
    if (op.f === 'request') {
      // A comparison directly follows a wrong response, unless a script has omitted it.
      if (wrongResponse !== undefined) break;
      const { response, reference } = op.result as Responded;
      if (reference === undefined) continue;
      isLastCompared = false;
      const isEqual = isSame(response, reference.response);
      if (isEqual && isVolatile(response)) equal.volatile.push((op.argument as ApiRequest).command);
      else if (isEqual) equal.responses++;
      else if (earlier.length + recent.length > 0 && !hasFence(operations)) return inconclusive();
      // If a stale rejection has hidden a write, the contents differ too.
      else if (report.mayBeStale(op)) return inconclusive('a stale response');
      else wrongResponse = op;
    } else if (op.f === 'compare') {
      const { actual, expected, isFenced } = op.result as ComparedContents;
      const mayArrive = (request: Operation) => !isFenced && !isExtinct(request, op.begin);
      const matching = expected.findIndex((contents) => isSame(actual, contents));
      if (matching < 0) {
        if (earlier.length > 0 || recent.some(mayArrive)) return inconclusive();
        reportContents(history, op, recent.at(-1), report);
        return equal;
      }
      // The second alternative shows that the latest request has taken effect.
      earlier = [...earlier, ...(matching === 1 ? recent.slice(0, -1) : recent)].filter(mayArrive);
      recent = [];
      equal.contents++;
      isLastCompared = true;
    }
  }
  if (wrongResponse !== undefined) reportResponse(history, wrongResponse, report);
  else if (!isLastCompared)
    report.blindSpots.push('the final contents could not be compared with those of the reference node');
  return equal;

  function inconclusive(cause = 'a delayed request'): typeof equal {
    report.blindSpots.push(
      `the comparison with the reference node ended at a difference that ${cause} could explain`,
    );
    return equal;
  }
}

function hasFence(operations: readonly Operation[]): boolean {
  return operations.some(
    ({ f, outcome, result }) => f === 'compare' && outcome === 'ok' && (result as ComparedContents).isFenced,
  );
}

/** Returns whether every process that could have held a request was killed before an event. */
function extinctionIn(
  history: History,
  operations: readonly Operation[],
): (request: Operation, event: number) => boolean {
  const kills = faultsOf(history).spans.filter((span) => killsProcess(span.kind) && hadEffect(span, history));
  const nodes = [...new Set(operations.map(({ node }) => node))];
  return ({ begin }, event) => {
    const end = history.pair[begin]!;
    // A request that began during an outage and outlasted it may have reached the new process, unless its connection was reset.
    const hasEnded = ({ from, to }: FaultSpan) =>
      from > begin || to > end || (to > begin && history.error(end) === 'connection-reset');
    return nodes.every((node) =>
      kills.some((kill) => kill.node === node && kill.to < event && hasEnded(kill)),
    );
  };
}

function reportResponse(history: History, op: Operation, report: Report): void {
  const { response, reference } = op.result as Responded;
  const { command } = op.argument as ApiRequest;
  report.response(
    op,
    phrase`The response to ${nameOp(history, op.event, command)} differs from that of the reference node`,
    { actual: response, expected: reference!.response },
  );
}

function reportContents(
  history: History,
  op: Operation,
  indeterminate: Operation | undefined,
  report: Report,
): void {
  const { actual, expected } = op.result as ComparedContents;
  const [closest] = expected.toSorted(
    (a, b) => differingEntries(actual, a).length - differingEntries(actual, b).length,
  );
  const condition =
    indeterminate === undefined || expected.length === 1
      ? ''
      : phrase`, whether or not ${nameOp(history, indeterminate.event, (indeterminate.argument as ApiRequest).command)} took effect`;
  report.contents(
    'wrong-contents',
    indeterminate === undefined ? [op] : [indeterminate, op],
    phrase`${nameOp(history, op.event, 'comparison')} found other contents than on the reference node${condition}`,
    { actual, expected: closest! },
  );
}
