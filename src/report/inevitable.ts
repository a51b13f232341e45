import type { Inevitability, Removal } from '../core/spec/inevitability.ts';
import type { FailureRate } from '../core/spec/past-failure.ts';
import { inSeconds } from '../core/world/nanos.ts';
import { wrap } from './layout.ts';
import type { Style } from './style.ts';

/** At or above this probability, the answer is stated without qualification. */
const MIN_CERTAINTY = 0.9;

/** Formats the result of `momus why` for a terminal: when the violation became inevitable. */
export function inevitableText(result: Inevitability, { paint, width }: Style): string {
  const [first, ...rest] = sentencesOf(result);
  return [paint.bold(wrap(first!, width)), ...rest.map((text) => wrap(text, width))].join('\n');
}

/** Describes when the violation became inevitable, in plain sentences with the answer first. */
export function sentencesOf(result: Inevitability): string[] {
  const { needsNoFault, ownFault, isPartial } = result;
  return [
    ...answerOf(result),
    ...(needsNoFault ? ['It also happens with the faults of the nemeses removed.'] : []),
    ...(ownFault
      ? [`The test itself injects a fault in every branch: at ${inSeconds(ownFault.time)} ${ownFault.text}.`]
      : []),
    ...(isPartial ? ['The search was stopped early, so this answer rests on few runs.'] : []),
  ];
}

function answerOf(result: Inevitability): string[] {
  const { answer, event, before, after, violation, removal } = result;
  const violationText = `${violation.kind} at ${inSeconds(violation.time ?? violation.complete)}`;
  if (answer === 'unclear' && result.shares.length === 0)
    return [`No branch finished, so the cause of ${violationText} is unknown.`];
  if (answer === 'always')
    return [
      'This failure happens under every seed tried: look at the code, not at this run.',
      `${rateText(after)} branches fail in the same way (${violationText}), even with different randomness from the start.`,
    ];
  if (answer === 'unclear')
    return [
      'No single moment made this failure inevitable: it had several small causes, or a random operation exposed it.',
      ...result.shares.map((point) => `  from ${inSeconds(point.at)} on ${rateText(point)} branches fail`),
    ];
  const cause = `At ${inSeconds(event!.time)} ${event!.text}.`;
  // The cause was found by removing faults alone, so there are no branch statistics to report.
  if (removal !== undefined && result.certainty === 1)
    return [cause, removalText(removal, `the failure (${violationText})`)];
  const doubt =
    result.certainty < MIN_CERTAINTY && removal === undefined
      ? `This moment is uncertain: it may lie between ${range(result)}. `
      : '';
  return [
    cause,
    `${doubt}From then on ${rateText(after)} branches fail in the same way (${violationText}); just before it, ${rateText(before)} do.`,
    ...(removal === undefined ? [] : [removalText(removal, 'the failure')]),
  ];
}

function removalText({ with: withIt, without, needsLater }: Removal, failure: string): string {
  if (needsLater) return `Confirmed by removing this fault: ${failure} needs it, and also a later fault.`;
  if (withIt.runs === 1)
    return `Confirmed by removing this fault: ${failure} happens with it, and not without it.`;
  return `Confirmed by removing this fault: ${failure} happens in ${rateText(withIt)} runs with it, and in ${rateText(without)} without it.`;
}

function range({ between: [from, to] }: Inevitability): string {
  return `${inSeconds(from)} and ${inSeconds(to)}`;
}

/** Formats a failure rate as `all 12` or `1 of 12`. */
function rateText({ failed, runs }: FailureRate): string {
  return failed === runs ? `all ${runs}` : `${failed} of ${runs}`;
}
