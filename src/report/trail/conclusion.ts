import { list } from '../../../checkers/history/describe.ts';
import { linksIn } from '../../../checkers/history/fault-links.ts';
import { exactSpansOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import {
  destroys,
  findFaultDeclaration,
  killsProcess,
  losesUnsyncedWrites,
} from '../../core/faults/kinds.ts';
import { inSeconds, type Nanos } from '../../core/world/nanos.ts';
import { struckAt } from '../cluster-timeline/fault-effect.ts';
import type { LostWrite } from '../lost-write.ts';
import { type Copy, fileOf, type InjectedFault, lastToGo, type Observations } from './observations.ts';

/** Where a value was lost. It names no fault that struck after the value's last copy was gone. */
export interface Conclusion {
  readonly sentences: readonly string[];
  readonly culprit?: InjectedFault | undefined;
  /** When the value vanished from the last node that is known to have lost it. */
  readonly destroyedAt?: Nanos | undefined;
}

/** A copy that no longer exists, with the fault that destroyed it, if one did. */
type GoneCopy = Copy & {
  readonly gone: NonNullable<Copy['gone']>;
  readonly culprit: InjectedFault | undefined;
};

/** Finds the step at which a value was lost. `holders` maps each node that received the value to the time at which it did. */
export function conclusionOf(
  lost: LostWrite,
  observations: Observations,
  holders: ReadonlyMap<NodeId, Nanos>,
  history: History,
): Conclusion {
  const network = byNetwork(holders, observations, history);
  const matches = observations.copies.filter(({ isMatch }) => isMatch);
  const isCutOff = network !== undefined;
  let parts: (Conclusion | undefined)[] = [];
  if (matches.length > 0) parts = fromCopies(matches, lost, observations, isCutOff);
  // A node that was cut off may have discarded the value at any time, so the timing of a crash shows nothing.
  else if (!isCutOff) {
    const [first] = goneCopies(observations.copies, lost, observations).filter(isLostToFault);
    parts = [first === undefined ? inMemory(holders, lost, observations) : byFault([first], lost)];
  }
  const known = parts.filter((part) => part !== undefined);
  const all = [...(known.length > 0 ? known : [unknown(matches, lost)]), ...(network ? [network] : [])];
  return {
    sentences: all.flatMap(({ sentences }) => sentences),
    culprit: all.find(({ culprit }) => culprit !== undefined)?.culprit,
    destroyedAt: all.findLast(({ destroyedAt }) => destroyedAt !== undefined)?.destroyedAt,
  };
}

/** Describes the fate of the last copy on each node. The end of an earlier copy lost nothing. */
function fromCopies(
  matches: readonly Copy[],
  lost: LostWrite,
  observations: Observations,
  isCutOff: boolean,
): (Conclusion | undefined)[] {
  const lastCopies = [...Map.groupBy(matches, ({ node }) => node).values()].map(lastToGo);
  const gone = goneCopies(lastCopies, lost, observations);
  const destroyed = gone.filter(isLostToFault);
  const last = gone.at(-1);
  const kept = lastCopies.filter((copy) => copy.gone === undefined);
  return [
    destroyed.length === 0 ? undefined : byFault(destroyed, lost),
    last === undefined || isLostToFault(last) ? undefined : byProgram(last, lost, observations, isCutOff),
    kept.length === 0 ? undefined : intact(kept, gone.length > 0),
  ];
}

/**
 * The copies whose end may explain the loss, in the order of their ends. If a later read returned the value, only damage to a
 * running node counts, since that node serves the value from memory until it restarts.
 */
function goneCopies(
  copies: readonly Copy[],
  { seen = 0 }: LostWrite,
  observations: Observations,
): GoneCopy[] {
  return copies
    .flatMap(({ gone, ...copy }): GoneCopy[] => {
      if (gone === undefined) return [];
      const culprit =
        gone.how === 'lost'
          ? observations.lastFault(
              copy.node,
              gone.time,
              (kind) => losesUnsyncedWrites(kind) || destroys(kind, 'data'),
            )
          : undefined;
      const isHidden = culprit !== undefined && !killsProcess(culprit.kind);
      return gone.time >= seen || isHidden ? [{ ...copy, gone, culprit }] : [];
    })
    .sort((a, b) => a.gone.time - b.gone.time);
}

function isLostToFault({ gone }: GoneCopy): boolean {
  return gone.how === 'lost';
}

/** Describes the last of the copies that disk faults destroyed. */
function byFault(destroyed: readonly GoneCopy[], lost: LostWrite): Conclusion {
  const { time } = destroyed.at(-1)!.gone;
  const latest = destroyed.filter(({ gone }) => gone.time === time);
  const copy = latest.find(({ node }) => node === lost.node) ?? latest[0]!;
  const { node, synced, syncFailed, isMatch, culprit } = copy;
  const file = fileOf(copy);
  const what = isMatch
    ? `The value was in ${file} on ${node}`
    : `During the operation ${node} wrote to ${file}`;
  let state = 'those bytes were not synced';
  if (syncFailed !== undefined) state = 'the sync of those bytes had failed';
  else if (synced !== undefined) state = `only the content of the file was synced, not its directory entry,`;
  const isDamage = synced !== undefined && !destroys(culprit?.kind ?? '', 'unsynced');
  const fault = culprit === undefined ? `a fault at ${inSeconds(time)}` : faultText(culprit);
  const others = destroyed.filter((other) => other !== copy).map((other) => other.node);
  const sentences = [
    isDamage
      ? `${what} and was synced, but ${fault} damaged those bytes.`
      : `${what}, but ${state} when ${fault} destroyed ${synced === undefined ? 'them' : 'it'}.`,
  ];
  if (!isMatch) sentences.push('It is unknown whether those bytes held the value.');
  if (others.length > 0)
    sentences.push(
      `Faults also destroyed the ${others.length === 1 ? 'copy' : 'copies'} on ${list(others)}.`,
    );
  return { sentences, culprit, destroyedAt: time };
}

/**
 * Concludes that a crash erased a value that no file visibly contained. Every node that had the value at the response, and had not
 * passed it on like a proxy, must have crashed since the last read that returned it.
 */
function inMemory(
  holders: ReadonlyMap<NodeId, Nanos>,
  { operation, seen = 0, missed }: LostWrite,
  observations: Observations,
): Conclusion | undefined {
  const early = observations.messages.filter(
    ({ isDelivered, time }) => isDelivered && time <= (operation?.end ?? missed),
  );
  const receivers = early.length > 0 ? early.map(({ node }) => node) : [...holders.keys()];
  const keepers = receivers.filter((node) => !early.some(({ from }) => from === node));
  const crashes = keepers.flatMap((node) => observations.crashOf(node, holders.get(node)!, missed) ?? []);
  const [crash] = crashes.sort((a, b) => a.time - b.time);
  if (crash === undefined || crashes.length < keepers.length || crash.time < seen) return undefined;
  const { node } = crash;
  const sentence = observations.copies.some((copy) => copy.node === node)
    ? `No file write of ${node} visibly contained the value before ${faultText(crash)}. Either it was only in memory, or it is encoded in the writes above.`
    : `${node} had the value only in memory, as far as its file writes show. Unless ${node} had already discarded it, ${faultText(crash)} erased it.`;
  return { sentences: [sentence], culprit: crash, destroyedAt: crash.time };
}

/** Describes a copy that the program itself removed or overwrote. */
function byProgram(
  copy: GoneCopy,
  { seen = 0 }: LostWrite,
  observations: Observations,
  isCutOff: boolean,
): Conclusion {
  const { node, written, gone } = copy;
  const crash = observations.lastFault(node, gone.time, killsProcess);
  // Recovery may have removed the copy, unless the node wrote or served it after the crash, or its peers never had it.
  const culprit =
    crash !== undefined && crash.time >= Math.max(written, seen) && !isCutOff ? crash : undefined;
  const verb = gone.how === 'overwritten' ? 'overwrote' : gone.how;
  const after = culprit === undefined ? '' : `, after ${faultText(culprit)}`;
  return {
    sentences: [
      `${node} itself ${verb} ${fileOf(copy)}, which held its last copy, at ${inSeconds(gone.time)}${after}.`,
    ],
    culprit,
    destroyedAt: gone.time,
  };
}

function intact(kept: readonly Copy[], areOthersGone: boolean): Conclusion {
  const copy = kept.at(-1)!;
  const sentence = areOthersGone
    ? `A copy remained on the disk of ${list(kept.map(({ node }) => node).sort())}.`
    : `No fault had destroyed the bytes when the value was missed: they were still in ${fileOf(copy)} on ${copy.node}.`;
  return { sentences: [sentence] };
}

function unknown(matches: readonly Copy[], { seen }: LostWrite): Conclusion {
  const reason =
    matches.length === 0
      ? 'no file visibly contained it'
      : `a read at ${inSeconds(seen!)} still returned it after its last visible copy was gone`;
  return { sentences: [`It is unknown when and where the value was lost: ${reason}.`] };
}

/** Describes the nodes that never got the value because the network dropped its messages. */
function byNetwork(
  holders: ReadonlyMap<NodeId, Nanos>,
  observations: Observations,
  history: History,
): Conclusion | undefined {
  const dropped = observations.messages.filter(({ isDelivered, node }) => !isDelivered && !holders.has(node));
  const [first] = dropped;
  if (first === undefined) return undefined;
  const active = exactSpansOf(history).filter(
    (span) => struckAt(span, history) <= first.time && span.end >= first.time,
  );
  const dropping = active.filter(({ kind, from, part }) => {
    const links = linksIn(part ?? history.value(from) ?? {});
    const isOnLink = links.length === 0 || links.some(([a, b]) => a === first.from && b === first.node);
    return isOnLink && findFaultDeclaration(kind)?.drops === 'messages';
  });
  // A dead node receives nothing, whatever affects its link, and a partition drops every message.
  const crash = active.find(({ kind, node }) => killsProcess(kind) && node === first.node);
  const span = crash ?? dropping.findLast(({ kind }) => kind === 'network/cut') ?? dropping.at(-1);
  const culprit = span && {
    kind: span.kind,
    time: crash ? struckAt(span, history) : history.time[span.from]!,
  };
  const fault = culprit === undefined ? 'the network' : faultText(culprit);
  const cause = crash
    ? `${first.node} was down after ${fault}`
    : `${fault} dropped the messages from ${first.from}`;
  const nodes = list([...new Set(dropped.map(({ node }) => node))]);
  return { sentences: [`It was not seen to reach ${nodes}: ${cause}.`], culprit };
}

function faultText({ kind, time }: InjectedFault): string {
  const declared = findFaultDeclaration(kind);
  return `the ${declared?.noun ?? declared?.label ?? kind} at ${inSeconds(time)}`;
}
