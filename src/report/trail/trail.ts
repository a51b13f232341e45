import type { History } from '../../../histories/history.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { killsProcess } from '../../core/faults/kinds.ts';
import { type DataTrail, isAmbiguous, type TrailStep } from '../../core/world/data-trail.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { shortPhrase } from '../fault-phrase.ts';
import type { LostWrite } from '../lost-write.ts';
import { messageName } from '../message-name.ts';
import { type Conclusion, conclusionOf } from './conclusion.ts';
import { type Copy, fileOf, lastToGo, type Message, type Observations } from './observations.ts';

/** A trail shows at most `MAX_NODES` nodes and as many dropped messages, and at most `MAX_FILES` files per node. */
const MAX_NODES = 5;
const MAX_FILES = 2;

/**
 * Summarizes what happened to a lost value. Undefined if no node is known to have had it, or if a failed check merely
 * names the value and nothing shows that a fault destroyed it.
 */
export function trailOf(
  lost: LostWrite,
  observations: Observations,
  history: History,
): DataTrail | undefined {
  const { copies, messages } = observations;
  const { operation } = lost;
  const holders = holdersOf(lost, observations);
  if (holders.size === 0) return undefined;
  const conclusion = conclusionOf(lost, observations, holders, history);
  const { sentences, culprit, destroyedAt } = conclusion;
  if (!lost.isCertain && (destroyedAt === undefined || culprit === undefined)) return undefined;
  const nodes = [...holders.keys()].slice(0, MAX_NODES);
  const dropped = messages.filter(({ isDelivered, node }) => !isDelivered && !holders.has(node));
  const isUncertain = isAmbiguous(lost.value);
  const subject = isUncertain ? 'matching bytes' : 'it';
  const steps: TrailStep[] = [
    ...messages
      .filter(({ isDelivered, node }) => isDelivered && nodes.includes(node))
      .map((message) => messageStep(message, subject)),
    ...dropped.slice(0, MAX_NODES).map((message) => messageStep(message, subject)),
    ...nodes.flatMap((node) =>
      mostRelevant(copies.filter((copy) => copy.node === node))
        // The end of a write that may not hold the value is shown only up to the known time of the loss.
        .map((copy) =>
          copy.isMatch || (copy.gone?.time ?? 0) <= (destroyedAt ?? 0) ? copy : { ...copy, gone: undefined },
        )
        .flatMap((copy) => copySteps(copy, subject)),
    ),
    ...(lost.seen === undefined
      ? []
      : [{ time: lost.seen, node: '', text: 'the last read that returns it begins' }]),
    { time: lost.missed, node: '', text: lost.isCertain ? 'a read misses it' : 'it is missed' },
  ];
  const crashes = nodes.flatMap((node) =>
    crashSteps(node, holders.get(node)!, lost, conclusion, observations),
  );
  const outcome = lost.isUnacknowledged
    ? 'the operation ends without an acknowledgement'
    : 'the client gets the response';
  const response = operation ? [{ time: operation.end, node: '', text: outcome }] : [];
  const isVisible = messages.length > 0 || copies.some(({ isMatch }) => isMatch);
  return {
    value: lost.value,
    steps: [...response, ...crashes, ...steps].sort((a, b) => a.time - b.time),
    conclusion: [
      ...(isVisible ? [] : [ENCODED_NOTE]),
      ...(isVisible && isUncertain ? [AMBIGUOUS_NOTE] : []),
      ...sentences,
    ],
    ...(culprit && { culprit: { kind: culprit.kind, time: culprit.time } }),
  };
}

const ENCODED_NOTE =
  'The value is not visible in any message or file, so it is probably encoded. These steps follow from timing alone.';

const AMBIGUOUS_NOTE =
  'The value is so short that a match may be a coincidence; the following assumes that none is.';

/** The nodes that had the value, in the order in which they got it. */
function holdersOf({ node, operation }: LostWrite, { messages, copies }: Observations): Map<NodeId, Nanos> {
  const arrivals = [
    ...messages.filter(({ isDelivered }) => isDelivered),
    ...copies.map((copy) => ({ node: copy.node, time: copy.written })),
  ];
  if (arrivals.length === 0 && node !== undefined && operation !== undefined)
    arrivals.push({ node, time: operation.start });
  const holders = new Map<NodeId, Nanos>();
  for (const arrival of arrivals.sort((a, b) => a.time - b.time))
    if (!holders.has(arrival.node)) holders.set(arrival.node, arrival.time);
  return holders;
}

/** Selects the most informative copies on one node: the first copy, and the copy that lasted longest. */
function mostRelevant(copies: readonly Copy[]): Copy[] {
  const isLost = ({ gone }: Copy) => Number(gone?.how === 'lost');
  const [first] = copies;
  if (first === undefined) return [];
  if (!first.isMatch) return copies.toSorted((a, b) => isLost(b) - isLost(a)).slice(0, MAX_FILES);
  const last = lastToGo(copies);
  if (last === first) return [first];
  // If the program itself replaced the first copy with a later one, that step is not worth showing.
  return [isLost(first) ? first : { ...first, gone: undefined, renamed: undefined }, last];
}

/**
 * The crash of a node that may have contributed to the loss: the culprit, or else its first crash while it had a copy in a file. A node
 * that only passed the value on counts until the value was destroyed.
 */
function crashSteps(
  node: NodeId,
  since: Nanos,
  { missed }: LostWrite,
  { culprit, destroyedAt = 0 }: Conclusion,
  observations: Observations,
): TrailStep[] {
  const matches = observations.copies.filter((copy) => copy.node === node && copy.isMatch);
  let until = observations.messages.some(({ from }) => from === node) ? destroyedAt : 0;
  if (matches.length > 0) until = lastToGo(matches).gone?.time ?? missed;
  const crash = culprit?.node === node ? culprit : observations.crashOf(node, since, until);
  return crash && killsProcess(crash.kind) ? [{ time: crash.time, node, text: shortPhrase(crash.kind) }] : [];
}

function messageStep({ time, node, from, content, isDelivered }: Message, subject: string): TrailStep {
  const { ports, text } = (content ?? {}) as { readonly ports?: unknown; readonly text?: unknown };
  const isBinary = typeof text === 'string' && /[^\t\n\r -~]/.test(text.slice(0, 24));
  const name = isBinary ? '' : messageName(content);
  const message =
    name !== '' ? `"${name}"` : typeof ports === 'string' ? `a packet (ports ${ports})` : 'a message';
  if (isDelivered) return { time, node, text: `receives ${subject} from ${from} in ${message}` };
  return { time, node: from, text: `sends ${subject} to ${node} in ${message}, which is dropped` };
}

function copySteps(copy: Copy, subject: string): TrailStep[] {
  const { node, file, isMatch, written, synced, syncFailed, renamed, gone } = copy;
  const step = (time: Nanos | undefined, text: string) => (time === undefined ? [] : [{ time, node, text }]);
  const name = fileOf(copy);
  const endTexts = {
    lost: synced === undefined ? `loses the unsynced bytes in ${name}` : `loses its copy in ${name}`,
    removed: `removes ${name}`,
    truncated: `truncates ${name}`,
    overwritten: `overwrites ${subject} in ${name}`,
    replaced: `replaces ${name} with another file`,
  };
  const isRenamedFirst = renamed !== undefined && renamed.time < (synced ?? syncFailed ?? 0);
  return [
    ...step(written, isMatch ? `writes ${subject} to ${file}` : `writes to ${file} during the operation`),
    ...step(synced, `syncs ${isRenamedFirst ? name : file}`),
    ...step(syncFailed, `fails to sync ${isRenamedFirst ? name : file}`),
    ...step(renamed?.time, `renames ${file} to ${name}`),
    ...step(gone?.time, gone === undefined ? '' : endTexts[gone.how]),
  ];
}
