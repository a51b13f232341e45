import { list } from '../../../checkers/history/describe.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { faultCalled } from '../../core/faults/kinds.ts';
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

/** Finds the step at which a value was lost. `holders`: the nodes that received it, each with the time. */
export function conclusionOf(
  lost: LostWrite,
  seen: Observations,
  holders: ReadonlyMap<NodeId, Nanos>,
): Conclusion {
  const { copies } = seen;
  const kept = copies.filter(({ gone }) => gone === undefined);
  const isKeptOn = (node: NodeId) => kept.some((copy) => copy.node === node && copy.isMatch);
  const gone = copies.filter((copy) => copy.gone !== undefined && !isKeptOn(copy.node));
  const main =
    byFault(gone, lost, seen) ?? inMemory(holders, lost, seen) ?? byProgram(gone, seen) ?? intact(kept);
  const keepers = [...new Set(kept.filter(({ isMatch }) => isMatch).map(({ node }) => node))];
  const others =
    main.isDestroyed && keepers.length > 0 ? [`A copy remained on the disk of ${list(keepers.sort())}.`] : [];
  const network = byNetwork(holders, seen);
  return {
    ...main,
    sentences: [...main.sentences, ...others, ...(network?.sentences ?? [])],
    culprit: main.culprit ?? network?.culprit,
  };
}

function byFault(gone: readonly Copy[], lost: LostWrite, seen: Observations): Conclusion | undefined {
  const destroyed = gone
    .filter((copy) => copy.gone!.how === 'lost')
    .sort((a, b) => a.gone!.time - b.gone!.time);
  if (destroyed.length === 0) return undefined;
  const last = destroyed.at(-1)!.gone!.time;
  const copy =
    destroyed.find((one) => one.gone!.time === last && one.node === lost.node) ??
    destroyed.find((one) => one.gone!.time === last)!;
  const { node, synced, syncFailed, isMatch } = copy;
  const culprit = seen.lastFault(
    last,
    (fault) =>
      fault.kind.startsWith('disk/') &&
      faultCalled(fault.kind) !== undefined &&
      'node' in fault &&
      fault.node === node &&
      fault.kind !== 'disk/slow',
  );
  const file = fileOf(copy);
  const what = isMatch
    ? `The value was in ${file} on ${node}`
    : `During the operation ${node} wrote to ${file}`;
  let state = 'those bytes were not synced';
  if (syncFailed !== undefined) state = 'the sync of those bytes had failed';
  else if (synced !== undefined) state = `only the content of the file was synced, not its directory entry,`;
  const isDamage = synced !== undefined && culprit?.fault.kind !== 'disk/lose-unsynced';
  const nodes = [...new Set(destroyed.map((one) => one.node))].filter((other) => other !== node);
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

function inMemory(
  holders: ReadonlyMap<NodeId, Nanos>,
  lost: LostWrite,
  seen: Observations,
): Conclusion | undefined {
  const { copies } = seen;
  const crashed = [...holders].flatMap(([node, since]) => {
    const crash = seen.crashOf(node, since, lost.missed);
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

function byProgram(gone: readonly Copy[], seen: Observations): Conclusion | undefined {
  const copy = gone
    .filter(({ isMatch }) => isMatch)
    .sort((a, b) => a.gone!.time - b.gone!.time)
    .at(-1);
  if (copy === undefined) return undefined;
  const { time, how } = copy.gone!;
  const crash = seen.lastFault(time, (fault) => crashes(fault, copy.node));
  const culprit =
    crash !== undefined && crash.time >= gone.find(({ node }) => node === copy.node)!.written
      ? crash
      : undefined;
  const did = how === 'overwritten' ? 'overwrote' : how;
  const after = culprit === undefined ? '' : `, after ${faultText(culprit, time)}`;
  return {
    sentences: [
      `${copy.node} itself ${did} ${fileOf(copy)}, which held its last copy, at ${inSeconds(time)}${after}.`,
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
      : `No fault destroyed the bytes: they are still in ${fileOf(copy)} on ${copy.node}. The system ignored or superseded them.`;
  return { sentences: [sentence], isDestroyed: false };
}

function byNetwork(
  holders: ReadonlyMap<NodeId, Nanos>,
  seen: Observations,
): Omit<Conclusion, 'isDestroyed'> | undefined {
  const dropped = seen.messages.filter(({ isDelivered, node }) => !isDelivered && !holders.has(node));
  const [first] = dropped;
  if (first === undefined) return undefined;
  const culprit = seen.lastFault(
    first.time,
    ({ kind }) => kind === 'network/cut' || kind === 'network/shape',
  );
  const nodes = list([...new Set(dropped.map(({ node }) => node))]);
  const by = culprit === undefined ? 'the network' : faultText(culprit, first.time);
  return {
    sentences: [`It did not reach ${nodes}: ${by} dropped the messages from ${first.from}.`],
    culprit,
  };
}

const NOUNS: Readonly<Record<string, string>> = {
  'process/kill': 'kill',
  'disk/eio': 'disk error',
  'disk/corrupt': 'disk corruption',
  'network/shape': 'packet loss',
};

function faultText(injected: InjectedFault | undefined, time: Nanos): string {
  if (injected === undefined) return `a fault at ${inSeconds(time)}`;
  const { kind } = injected.fault;
  return `the ${NOUNS[kind] ?? faultCalled(kind)?.label ?? kind} at ${inSeconds(injected.time)}`;
}
