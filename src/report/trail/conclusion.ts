import { list } from '../../../checkers/history/describe.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { destroys, findFaultDeclaration } from '../../core/faults/kinds.ts';
import { inSeconds, type Nanos } from '../../core/world/nanos.ts';
import type { LostWrite } from '../lost-write.ts';
import { type Copy, crashes, fileOf, type InjectedFault, type Observations } from './observations.ts';

/** Where a value was lost. */
export interface Conclusion {
  readonly sentences: readonly string[];
  readonly culprit?: InjectedFault | undefined;
  /** Whether the value is known to be gone from a node. */
  readonly isDestroyed: boolean;
}

/** Finds the step at which a value was lost. `holders` maps each node that received the value to the time at which it did. */
export function conclusionOf(
  lost: LostWrite,
  observations: Observations,
  holders: ReadonlyMap<NodeId, Nanos>,
): Conclusion {
  const { copies } = observations;
  const kept = copies.filter(({ gone }) => gone === undefined);
  const isKeptOn = (node: NodeId) => kept.some((copy) => copy.node === node && copy.isMatch);
  const gone = copies.filter((copy) => copy.gone !== undefined && !isKeptOn(copy.node));
  const main =
    byFault(gone, lost, observations) ??
    inMemory(holders, lost, observations) ??
    byProgram(gone, observations) ??
    intact(kept);
  const nodesWithCopy = [...new Set(kept.filter(({ isMatch }) => isMatch).map(({ node }) => node))];
  const remainingCopies =
    main.isDestroyed && nodesWithCopy.length > 0
      ? [`A copy remained on the disk of ${list(nodesWithCopy.sort())}.`]
      : [];
  const network = byNetwork(holders, observations);
  return {
    ...main,
    sentences: [...main.sentences, ...remainingCopies, ...(network?.sentences ?? [])],
    culprit: main.culprit ?? network?.culprit,
  };
}

/** Concludes that a disk fault destroyed the last copy, if one did. */
function byFault(gone: readonly Copy[], lost: LostWrite, observations: Observations): Conclusion | undefined {
  const destroyed = gone
    .filter((copy) => copy.gone!.how === 'lost')
    .sort((a, b) => a.gone!.time - b.gone!.time);
  if (destroyed.length === 0) return undefined;
  const last = destroyed.at(-1)!.gone!.time;
  const copy =
    destroyed.find((candidate) => candidate.gone!.time === last && candidate.node === lost.node) ??
    destroyed.find((candidate) => candidate.gone!.time === last)!;
  const { node, synced, syncFailed, isMatch } = copy;
  const culprit = observations.lastFault(
    last,
    (fault) =>
      fault.kind.startsWith('disk/') &&
      findFaultDeclaration(fault.kind) !== undefined &&
      'node' in fault &&
      fault.node === node &&
      !findFaultDeclaration(fault.kind)?.isSlowdown,
  );
  const file = fileOf(copy);
  const what = isMatch
    ? `The value was in ${file} on ${node}`
    : `During the operation ${node} wrote to ${file}`;
  let state = 'those bytes were not synced';
  if (syncFailed !== undefined) state = 'the sync of those bytes had failed';
  else if (synced !== undefined) state = `only the content of the file was synced, not its directory entry,`;
  const isDamage = synced !== undefined && !destroys(culprit?.fault.kind ?? '', 'unsynced');
  const nodes = [...new Set(destroyed.map((candidate) => candidate.node))].filter((other) => other !== node);
  return {
    sentences: [
      isDamage
        ? `${what} and was synced, but ${faultText(culprit, last)} damaged those bytes.`
        : `${what}, but ${state} when ${faultText(culprit, last)} destroyed ${synced === undefined ? 'them' : 'it'}.`,
      ...(nodes.length === 0
        ? []
        : [`The ${nodes.length === 1 ? 'copy' : 'copies'} on ${list(nodes)} had been lost in the same way.`]),
    ],
    culprit,
    isDestroyed: true,
  };
}

/** Concludes that a crash erased the value, if a node crashed before writing it to a file. */
function inMemory(
  holders: ReadonlyMap<NodeId, Nanos>,
  lost: LostWrite,
  observations: Observations,
): Conclusion | undefined {
  const { copies } = observations;
  const crashed = [...holders].flatMap(([node, since]) => {
    const crash = observations.crashOf(node, since, lost.missed);
    const wasWritten = copies.some(
      (copy) => copy.node === node && copy.isMatch && copy.written <= (crash?.time ?? 0),
    );
    return crash === undefined || wasWritten ? [] : [{ node, crash }];
  });
  const last = crashed.sort((a, b) => a.crash.time - b.crash.time).at(-1);
  if (last === undefined) return undefined;
  const { node, crash } = last;
  const hasWritten = copies.some((copy) => copy.node === node && !copy.isMatch);
  const when = faultText(crash, crash.time);
  return {
    sentences: [
      hasWritten
        ? `No file write of ${node} visibly contained the value before ${when}. Either it was only in memory, or it is encoded in the writes above.`
        : `${node} had the value only in memory, as far as its file writes show, and ${when} erased it.`,
    ],
    culprit: crash,
    isDestroyed: true,
  };
}

/** Concludes that the program itself removed or overwrote the last copy, if it did. */
function byProgram(gone: readonly Copy[], observations: Observations): Conclusion | undefined {
  const copy = gone
    .filter(({ isMatch }) => isMatch)
    .sort((a, b) => a.gone!.time - b.gone!.time)
    .at(-1);
  if (copy === undefined) return undefined;
  const { time, how } = copy.gone!;
  const crash = observations.lastFault(time, (fault) => crashes(fault, copy.node));
  const culprit =
    crash !== undefined && crash.time >= gone.find(({ node }) => node === copy.node)!.written
      ? crash
      : undefined;
  const verb = how === 'overwritten' ? 'overwrote' : how;
  const after = culprit === undefined ? '' : `, after ${faultText(culprit, time)}`;
  return {
    sentences: [
      `${copy.node} itself ${verb} ${fileOf(copy)}, which held its last copy, at ${inSeconds(time)}${after}.`,
    ],
    culprit,
    isDestroyed: true,
  };
}

function intact(kept: readonly Copy[]): Conclusion {
  const copy = kept.findLast(({ isMatch }) => isMatch);
  const sentence =
    copy === undefined
      ? 'No fault destroyed a visible copy of the value.'
      : `No fault destroyed the bytes: they are still in ${fileOf(copy)} on ${copy.node}.`;
  return { sentences: [sentence], isDestroyed: false };
}

/** Describes the nodes that never got the value because the network dropped its messages. */
function byNetwork(
  holders: ReadonlyMap<NodeId, Nanos>,
  observations: Observations,
): Omit<Conclusion, 'isDestroyed'> | undefined {
  const dropped = observations.messages.filter(({ isDelivered, node }) => !isDelivered && !holders.has(node));
  const [first] = dropped;
  if (first === undefined) return undefined;
  const culprit = observations.lastFault(
    first.time,
    ({ kind }) => findFaultDeclaration(kind)?.drops === 'messages',
  );
  const nodes = list([...new Set(dropped.map(({ node }) => node))]);
  const cause = culprit === undefined ? 'the network' : faultText(culprit, first.time);
  return {
    sentences: [`It was not seen to reach ${nodes}: ${cause} dropped the messages from ${first.from}.`],
    culprit,
  };
}

function faultText(injected: InjectedFault | undefined, time: Nanos): string {
  if (injected === undefined) return `a fault at ${inSeconds(time)}`;
  const { kind } = injected.fault;
  const declared = findFaultDeclaration(kind);
  return `the ${declared?.noun ?? declared?.label ?? kind} at ${inSeconds(injected.time)}`;
}
