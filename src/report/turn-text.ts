import { formatTime } from '../../checkers/history/describe.ts';
import type { Fault, Grudge, NodeId } from '../core/faults/fault.ts';
import { findFaultDeclaration } from '../core/faults/kinds.ts';
import type { Endpoint, Happening } from '../core/world/happening.ts';
import { inSeconds, type Nanos } from '../core/world/nanos.ts';
import { faultName } from './browser/format/names.ts';
import { describeFault } from './fault-table.ts';
import { messageName } from './message-name.ts';

/** Says which nodes reported being leader at a given time, and when clocks were corrected. */
export interface Leadership {
  led(node: NodeId, time: Nanos): boolean;
  /** The time at which a node's clock was first corrected after `time`. */
  correctedAfter(node: NodeId, time: Nanos): Nanos | undefined;
}

/** Describes the event that made a failure inevitable, without its time: `the network cut n5, the leader, off`. */
export function turnText(happening: Happening, reigns: Leadership): string {
  const nodeText = (node: NodeId) => (reigns.led(node, happening.time) ? `${node}, the leader,` : node);
  switch (happening.what) {
    case 'fault': {
      const { fault, time } = happening;
      // Mention when a fast clock was corrected: the correction makes it jump backwards, which is often the real cause.
      const correctedAt =
        fault.kind === 'clock/step' && fault.by > 0 ? reigns.correctedAfter(fault.node, time) : undefined;
      return `${faultText(fault, nodeText)}${correctedAt === undefined ? '' : `, and set back at ${inSeconds(correctedAt)}`}`;
    }
    case 'sent':
      return messageText(happening);
    default:
      return happening.what;
  }
}

function messageText({ time, from, to, arrives, content }: Extract<Happening, { what: 'sent' }>): string {
  const name = messageName(content);
  const message = `${name === '' ? 'a message' : `the message "${name}"`} from ${endpointName(from)} to ${endpointName(to)}`;
  if (arrives === null) return `the network lost ${message}`;
  return `${message} was sent, and took ${formatTime(arrives - time)}`;
}

function endpointName(endpoint: Endpoint): string {
  return typeof endpoint === 'number' ? `process ${endpoint}` : endpoint;
}

function faultText(fault: Fault, nodeText: (node: NodeId) => string): string {
  switch (fault.kind) {
    case 'network/cut': {
      const isolated = isolatedNode(fault.grudge);
      if (isolated !== undefined) return `the network cut ${nodeText(isolated)} off`;
      return `the network was cut: ${describeFault({ kind: fault.kind, value: fault })}`;
    }
    case 'network/shape': {
      const nodes = [...new Set(fault.links.flat())].sort().join(' ');
      const policy = describeFault({ kind: fault.kind, value: { policy: fault.policy } });
      return `links between ${nodes} became slow or lossy: ${policy.replace(/^policy \{(.*)\}$/, '$1')}`;
    }
    case 'clock/step': {
      const { node, by } = fault;
      return `the clock of ${nodeText(node)} was set ${by < 0 ? 'back' : 'forward'} by ${formatTime(Math.abs(by))}`;
    }
    default: {
      const { kind, ...value } = fault;
      const phrase = findFaultDeclaration(kind)?.pastPhrase;
      if (phrase !== undefined && 'node' in fault) return `${nodeText(fault.node)} ${phrase}`;
      return `${faultName(kind)}: ${describeFault({ kind, value })}`;
    }
  }
}

/** The node that a partition isolates from all others, or undefined for any other kind of partition. */
function isolatedNode(grudge: Grudge): NodeId | undefined {
  const nodes = Object.keys(grudge);
  if (nodes.length < 3) return undefined;
  return nodes.find((node) =>
    nodes.every((other) => {
      const blocked = grudge[other]!;
      return other === node
        ? blocked.length === nodes.length - 1
        : blocked.length === 1 && blocked[0] === node;
    }),
  );
}
