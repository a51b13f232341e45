import type { Header } from '../format/header.ts';
import type { Memory } from './memory.ts';

/** An interval in which a node was leader, with a label such as `leader, term 2`. */
export interface Reign {
  readonly node: number;
  readonly name: string;
  readonly begin: number;
  readonly end: number;
}

/** Names of state fields that hold the leader's term or its equivalent. */
const ERA = /^(term|ballot|view|epoch|viewNumber)$/;

/** How far back the result of the first leader poll is assumed to hold, ns. */
const POLL = 5e8;

/**
 * Finds the intervals in which each node believed itself leader, from its `role` field or else from polling it.
 * `start` is the time of the first operation.
 */
export function reignsOf({ fields, nodes, end, downs }: Header, memory: Memory, start: number): Reign[] {
  const role = fields.indexOf('role');
  const field = role < 0 ? fields.indexOf('leads') : role;
  const era = fields.findIndex((name) => ERA.test(name));
  if (field < 0) return [];
  return nodes.flatMap((_, node) => {
    const roles = memory.all(node, field);
    return roles.flatMap(({ text, time, step }, i): Reign[] => {
      if (!/^true$|lead|primary/i.test(text)) return [];
      const down = downs.find((one) => one.node === node && one.begin >= time && one.why !== 'paused');
      const when = era < 0 ? undefined : memory.at(node, era, step)?.text;
      const name = text === 'true' ? 'leads' : text;
      return [
        {
          node,
          name: when === undefined ? name : `${name}, ${fields[era]} ${when}`,
          // Servers are polled, and the first poll may come a quarter of a second after the clients start.
          begin: role < 0 && i === 0 ? Math.min(time, Math.max(start, time - POLL)) : time,
          end: Math.min(roles[i + 1]?.time ?? end, down?.begin ?? end),
        },
      ];
    });
  });
}
