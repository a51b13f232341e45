import type { Inevitability } from '../core/spec/inevitability.ts';
import type { FailureRate } from '../core/spec/past-failure.ts';
import { inSeconds } from '../core/world/nanos.ts';
import { wrap } from './layout.ts';
import type { Style } from './style.ts';

/** From this probability on the answer needs no doubt. */
const SURE = 0.9;

/** When a violation became inevitable, in sentences for a terminal. */
export function inevitableText(found: Inevitability, { paint, width }: Style): string {
  const [first, ...others] = sentencesOf(found);
  return [paint.bold(wrap(first!, width)), ...others.map((text) => wrap(text, width))].join('\n');
}

/** Plain sentences about it, the answer first. */
export function sentencesOf(found: Inevitability): string[] {
  const { answer, event, before, after, violation } = found;
  const shown = `${violation.kind} at ${inSeconds(violation.complete)}`;
  if (answer === 'always')
    return [
      'This failure happens under every seed tried: look at the code, not at this run.',
      `${share(after)} branches fail in the same way (${violation.kind}), even with different randomness from the start.`,
    ];
  if (answer === 'unclear')
    return [
      'No single moment made this failure inevitable: it had several small causes, or a random operation exposed it.',
      ...found.shares.map((one) => `  from ${inSeconds(one.at)} on ${share(one)} branches fail`),
    ];
  const doubt = found.certainty < SURE ? `Probably, though it may lie between ${range(found)}. ` : '';
  return [
    `At ${inSeconds(event!.time)} ${event!.text}.`,
    `${doubt}From then on ${share(after)} branches fail in the same way (${shown}); just before it, ${share(before)} do.`,
  ];
}

function range({ between: [from, to] }: Inevitability): string {
  return `${inSeconds(from)} and ${inSeconds(to)}`;
}

/** `all 12`, `1 of 12`. */
function share({ failed, runs }: FailureRate): string {
  return failed === runs ? `all ${runs}` : `${failed} of ${runs}`;
}
