import type { Findings } from './findings.ts';
import { type Data, isMap, mapOf, type Place } from './located.ts';

/** Converts a volume such as `./init.sql:/docker-entrypoint-initdb.d/init.sql:ro` to its long form. */
export function parseVolume(volume: Data, place: Place | undefined, findings: Findings): Data {
  if (isMap(volume)) return volume;
  const parts = String(volume).split(':');
  const [source, target, options = ''] =
    parts.length === 1 ? ['', parts[0]!] : (parts as [string, string, string?]);
  if (parts.length > 3 || target === '' || (parts.length > 1 && source === '')) {
    findings.refuse(
      place,
      `${JSON.stringify(volume)} is not a valid volume; valid examples are "name:/folder" and "./file:/file:ro"`,
    );
    return mapOf([]);
  }
  if (/^[a-z]$/i.test(source))
    findings.warn(place, `Docker Compose reads ${source}: as a Windows drive; give the volume a longer name`);
  const flags = options.split(',');
  return mapOf([
    ['type', /^[./~]/.test(source) ? 'bind' : 'volume', place],
    ...(source === '' ? [] : [['source', source, place] as const]),
    ['target', target.replace(/(.)\/+$/, '$1'), place],
    ['read_only', flags.findLast((flag) => flag === 'ro' || flag === 'rw') === 'ro', place],
    ...(flags.includes('nocopy') ? [['volume', mapOf([['nocopy', true, place]]), place] as const] : []),
  ]);
}
