import type { Findings } from './findings.ts';
import { type Data, isMap, mapOf, type Place } from './located.ts';

const PORT =
  /^(?:(?:(?<host>[\d.]+|\[[\da-f:.]+\]|[\da-f:]+:[\da-f:]*):)?(?<published>\d*(?:-\d+)?):)?(?<target>\d+(?:-\d+)?)(?:\/(?<protocol>\w+))?$/i;

/** `127.0.0.1:8080-8081:80-81/tcp` in its long form, one map for each port. */
export function parsePort(port: Data, place: Place | undefined, findings: Findings): readonly Data[] {
  if (isMap(port)) return [port];
  const { published, target, protocol = 'tcp' } = PORT.exec(String(port))?.groups ?? {};
  if (target === undefined) {
    findings.refuse(place, `${JSON.stringify(port)} is no port; write "8080:80"`);
    return [];
  }
  const [first, last] = rangeOf(target);
  const outside = published ? rangeOf(published) : undefined;
  return Array.from({ length: Math.max(0, last - first) + 1 }, (_, i) =>
    mapOf([
      ['target', first + i, place],
      // A range that is published for one port leaves the choice to the engine.
      ...(outside === undefined ? [] : [['published', String(outside[0] + i), place] as const]),
      ['protocol', protocol, place],
    ]),
  );
}

function rangeOf(text: string): [first: number, last: number] {
  const [first, last = first] = text.split('-').map(Number) as [number, number?];
  return [first, last];
}
