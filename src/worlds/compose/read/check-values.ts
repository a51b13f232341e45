import { didYouMean } from '../../../core/text/did-you-mean.ts';
import type { Findings } from './findings.ts';
import { type Data, type DataMap, entriesOf, isList, isMap, type MapEntry, type Place } from './located.ts';

const ULIMITS =
  'as core cpu data fsize locks memlock msgqueue nice nofile nproc rss rtprio rttime sigpending stack'.split(
    ' ',
  );

/** Rejects unknown names in a service. Compose passes them on unchecked, and only the container engine rejects them. */
export function checkValues(service: DataMap, findings: Findings): void {
  const check = (what: string, name: string, known: readonly string[], place: Place | undefined): void => {
    if (name === '' || known.includes(name)) return;
    const hint = didYouMean(name, known) || `; use one of ${known.join(', ')}`;
    findings.refuse(place, `unknown ${what} ${JSON.stringify(name)}${hint}`);
  };
  for (const [, value, place] of entriesAt(service, ['restart'])) {
    const policy = String(value).replace(/^on-failure:\d+$/, 'on-failure');
    check('restart policy', policy, ['no', 'always', 'on-failure', 'unless-stopped'], place);
  }
  for (const [, value, place] of entriesAt(service, ['deploy', 'restart_policy', 'condition']))
    if (!/^(no|always|unless-stopped)$/.test(String(value)))
      check('restart condition', String(value), ['none', 'on-failure', 'any'], place);
  for (const [, value, place] of entriesAt(service, ['ports', 'protocol']))
    check('protocol', String(value).toLowerCase(), ['tcp', 'udp', 'sctp'], place);
  for (const [name, , place] of entriesAt(service, ['ulimits', '*'])) check('ulimit', name, ULIMITS, place);
  for (const [name, , place] of entriesAt(service, ['ulimits', '*', '*']))
    check('ulimit setting', name, ['soft', 'hard'], place);
}

/** The entries at a path, in which `*` matches any key but an extension. A list stands for each of its items. */
function entriesAt(data: Data, path: readonly string[]): MapEntry[] {
  if (isList(data)) return data.flatMap((item) => entriesAt(item, path));
  if (!isMap(data)) return [];
  const [first, ...rest] = path;
  return [...entriesOf(data)]
    .filter(([key, value]) => value !== null && (first === '*' ? !key.startsWith('x-') : key === first))
    .flatMap((entry) => (rest.length === 0 ? [entry] : entriesAt(entry[1], rest)));
}
