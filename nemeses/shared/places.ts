import { UsageError } from '../../src/core/errors/usage-error.ts';
import { CLIENTS, type NodeId } from '../../src/core/faults/fault.ts';
import { didYouMean } from '../../src/core/text/did-you-mean.ts';
import { inQuotes } from '../../src/core/text/in-quotes.ts';
import type { NemesisOptions } from '../nemesis.ts';

/** The target of one episode: the nodes in `aim`, within the network of `nodes`. */
export interface Place {
  readonly nodes: readonly NodeId[];
  readonly aim: readonly NodeId[];
}

/** Maximum number of links between two roles that each have many hosts. */
const MAX_LINKS = 1_000;

/**
 * Returns the targets that a nemesis's parameters name, as in `hosts=api+db` or `between=api/db`. Each fault hits one of them.
 * The list is empty if they name none. Throws a `UsageError` for an unknown host.
 */
export function placesOf({ nodes, parameters, clients }: NemesisOptions, nemesis: string): Place[] {
  const { hosts, links } = parameters;
  const where = `nemesis ${nemesis}`;
  if (hosts !== undefined)
    return String(hosts)
      .split('+')
      .map((name) => ({ nodes, aim: hostsCalled(name, nodes, `${where}: hosts`) }));
  if (links === undefined) return [];
  const ends = clients === true ? [...nodes, CLIENTS] : nodes;
  return String(links)
    .split('+')
    .flatMap((link) => linkPlaces(link, ends, `${where}: between`));
}

/** Resolves a link such as `api/db`. If the names are roles, returns a link for each pair of their hosts. */
function linkPlaces(link: string, ends: readonly NodeId[], where: string): Place[] {
  const [leftName = '', rightName = '', ...extra] = link.split('/');
  if (leftName === '' || rightName === '' || extra.length > 0)
    throw new UsageError(`${where}: ${inQuotes(link)} is not a link; write two hosts, as in api/db`);
  const [left, right] = [hostsCalled(leftName, ends, where), hostsCalled(rightName, ends, where)];
  const links = left.flatMap((a) =>
    right.filter((b) => b !== a).map((b): Place => ({ nodes: [a, b], aim: [a === CLIENTS ? b : a] })),
  );
  if (links.length === 0) throw new UsageError(`${where}: ${inQuotes(link)} has the same host at both ends`);
  return links.slice(0, MAX_LINKS);
}

/**
 * Resolves a name to hosts: an exact name, a role (`api` means api1 and api2), or a pattern (`api*`). Throws
 * a `UsageError` if no host matches.
 */
export function hostsCalled(name: string, hosts: readonly NodeId[], where: string): NodeId[] {
  if (hosts.includes(name)) return [name];
  const [prefix = '', ...suffixParts] = name.split('*');
  const hasRole = (host: string) => host.startsWith(name) && /^[-_]?\d+$/.test(host.slice(name.length));
  const matchesPattern = (host: string) =>
    host.startsWith(prefix) && host.slice(prefix.length).endsWith(suffixParts.join('*'));
  const found = name === '' ? [] : hosts.filter(suffixParts.length === 0 ? hasRole : matchesPattern);
  if (found.length > 0) return found;
  throw new UsageError(
    `${where}: unknown host ${inQuotes(name)}${didYouMean(name, hosts)}; choose from ${hosts.join(', ')}`,
  );
}
