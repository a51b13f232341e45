import type { Grudge, Link } from '../../src/core/faults/fault.ts';
import { cutLinks, grudgeOf } from '../../src/core/faults/grudge.ts';

/** The fields in which a fault or a repair names links. In an imported history, they may have any shape. */
interface LinkFields {
  readonly grudge?: unknown;
  readonly links?: unknown;
}

/** The directed links that a fault or a repair names. */
export function linksIn({ grudge, links }: LinkFields): readonly Link[] {
  if (Array.isArray(links)) return links.filter((link): link is Link => Array.isArray(link));
  return grudge && Object.values(grudge).every(Array.isArray) ? cutLinks(grudge as Grudge) : [];
}

/** Returns a copy of a fault that affects these links instead. */
export function withLinks(fault: LinkFields, links: readonly Link[]): LinkFields {
  return fault.grudge === undefined ? { ...fault, links } : { ...fault, grudge: grudgeOf(links) };
}
