import type { Header } from '../format/header.ts';
import type { Memory } from './memory.ts';

/** An interval in which a node was leader, with a label such as `leader, term 2`. */
export interface LeaderPeriod {
  readonly node: number;
  readonly name: string;
  readonly begin: number;
  readonly end: number;
}

/** Names of state fields that hold the leader's term or its equivalent. */
const TERM_FIELD = /^(term|ballot|view|epoch|viewNumber)$/;

/** If the first poll finds a leader, the node is assumed to have been leader for up to this long before, in ns. */
const FIRST_POLL_LOOKBACK = 5e8;

/**
 * Finds the intervals in which each node believed itself leader, from its `role` field or else from polling it.
 * `start` is the time of the first operation.
 */
export function leaderPeriodsOf(
  { fields, nodes, end, downs }: Header,
  memory: Memory,
  start: number,
): LeaderPeriod[] {
  const role = fields.indexOf('role');
  const field = role < 0 ? fields.indexOf('leads') : role;
  const termField = fields.findIndex((name) => TERM_FIELD.test(name));
  if (field < 0) return [];
  return nodes.flatMap((_, node) => {
    const roles = memory.all(node, field);
    return roles.flatMap(({ text, time, step }, i): LeaderPeriod[] => {
      if (!/^true$|lead|primary/i.test(text)) return [];
      const down = downs.find(
        (downtime) => downtime.node === node && downtime.begin >= time && downtime.why !== 'paused',
      );
      const term = termField < 0 ? undefined : memory.at(node, termField, step)?.text;
      const name = text === 'true' ? 'leads' : text;
      return [
        {
          node,
          name: term === undefined ? name : `${name}, ${fields[termField]} ${term}`,
          // Servers are polled, and the first poll may come a quarter of a second after the clients start.
          begin: role < 0 && i === 0 ? Math.min(time, Math.max(start, time - FIRST_POLL_LOOKBACK)) : time,
          end: Math.min(roles[i + 1]?.time ?? end, down?.begin ?? end),
        },
      ];
    });
  });
}
