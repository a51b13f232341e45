import type { Inevitability, Removal } from '../core/spec/inevitability.ts';
import type { FailureRate } from '../core/spec/past-failure.ts';
import { inSeconds } from '../core/world/nanos.ts';
import { wrap } from './layout.ts';
import type { Style } from './style.ts';

/** At or above this probability, the answer is stated without qualification. */
const SURE = 0.9;

/** When a violation became inevitable, in sentences for a terminal. */
export function inevitableText(found: Inevitability, { paint, width }: Style): string {
  const [first, ...others] = sentencesOf(found);
  return [paint.bold(wrap(first!, width)), ...others.map((text) => wrap(text, width))].join('\n');
}

/** Describes when the violation became inevitable, in plain sentences with the answer first. */
export function sentencesOf(found: Inevitability): string[] {
  const { needsNoFault, ownFault, isPartial } = found;
  return [
    ...answerOf(found),
    ...(needsNoFault ? ['It also happens with the faults of the nemeses removed.'] : []),
    ...(ownFault
      ? [`The test itself injects a fault in every branch: at ${inSeconds(ownFault.time)} ${ownFault.text}.`]
      : []),
    ...(isPartial ? ['The search was stopped early, so this answer rests on few runs.'] : []),
  ];
}

function answerOf(found: Inevitability): string[] {
  const { answer, event, before, after, violation, removal } = found;
  const shown = `${violation.kind} at ${inSeconds(violation.time ?? violation.complete)}`;
  if (answer === 'unclear' && found.shares.length === 0)
    return [`No branch finished, so the cause of ${shown} is unknown.`];
  if (answer === 'always')
    return [
      'This failure happens under every seed tried: look at the code, not at this run.',
      `${share(after)} branches fail in the same way (${shown}), even with different randomness from the start.`,
    ];
  if (answer === 'unclear')
    return [
      'No single moment made this failure inevitable: it had several small causes, or a random operation exposed it.',
      ...found.shares.map((one) => `  from ${inSeconds(one.at)} on ${share(one)} branches fail`),
    ];
  const cause = `At ${inSeconds(event!.time)} ${event!.text}.`;
  // The cause was found by fault removal alone.
  if (removal !== undefined && found.certainty === 1)
    return [cause, removalText(removal, `the failure (${shown})`)];
  const doubt =
    found.certainty < SURE && removal === undefined
      ? `Probably, though it may lie between ${range(found)}. `
      : '';
  return [
    cause,
    `${doubt}From then on ${share(after)} branches fail in the same way (${shown}); just before it, ${share(before)} do.`,
    ...(removal === undefined ? [] : [removalText(removal, 'the failure')]),
  ];
}

function removalText({ with: withIt, without, needsLater }: Removal, failure: string): string {
  if (needsLater) return `Confirmed by removing this fault: ${failure} needs it, and also a later fault.`;
  if (withIt.runs === 1)
    return `Confirmed by removing this fault: ${failure} happens with it, and not without it.`;
  return `Confirmed by removing this fault: ${failure} happens in ${share(withIt)} runs with it, and in ${share(without)} without it.`;
}

function range({ between: [from, to] }: Inevitability): string {
  return `${inSeconds(from)} and ${inSeconds(to)}`;
}

/** `all 12`, `1 of 12`. */
function share({ failed, runs }: FailureRate): string {
  return failed === runs ? `all ${runs}` : `${failed} of ${runs}`;
}
