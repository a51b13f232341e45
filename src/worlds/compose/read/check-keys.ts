import { didYouMean } from '../../../core/text/did-you-mean.ts';
import { own } from '../../../core/world/own.ts';
import { checkValues } from './check-values.ts';
import type { Findings } from './findings.ts';
import { type Data, type DataMap, entriesOf, isList, isMap, itemsOf, type Place } from './located.ts';
import { type Keys, PROJECT, SERVICE, type Usage } from './specification.ts';

const CONSEQUENCES = {
  unenforced: 'a test does not enforce these limits, so it cannot find the failures that they cause',
  ignored: 'these settings have no effect in a test',
};

/**
 * Rejects unknown keys and values of the wrong shape, and warns of keys without effect. `services` are the
 * services selected to run.
 */
export function checkKeys(project: DataMap, services: readonly DataMap[], findings: Findings): void {
  const unused = {
    ignored: new Map<string, Place | undefined>(),
    unenforced: new Map<string, Place | undefined>(),
  };

  const checkMap = (map: DataMap, keys: Keys, path: string, owner = path): void => {
    for (const [key, value, place] of entriesOf(map)) {
      const usage = own(keys, '*') ?? own(keys, key);
      const keyPath = '*' in keys ? path : `${path}${path === '' ? '' : '.'}${key}`;
      if (usage !== undefined) check(value, usage, keyPath, place);
      else if (!key.startsWith('x-'))
        findings.refuse(
          place,
          `${owner} has no setting ${JSON.stringify(key)}${didYouMean(key, Object.keys(keys))}`,
        );
    }
  };

  const check = (value: Data, usage: Usage, path: string, place: Place | undefined): void => {
    if (value === null || usage === 'checked' || usage === 'inert') return;
    if (usage === 'ignored' || usage === 'unenforced') {
      if (!unused[usage].has(path)) unused[usage].set(path, place);
    } else if (typeof usage === 'object') {
      if (isMap(value)) checkMap(value, usage, path);
      else if (isList(value) && !('*' in usage))
        for (const [item, at] of itemsOf(value)) check(item, usage, path, at);
      else findings.refuse(place, `${path} must be a mapping (name: value)`);
    } else if (usage === 'texts' && isList(value)) {
      for (const [item, at] of itemsOf(value)) check(item, 'value', path, at);
    } else if (typeof value === 'object') {
      findings.refuse(
        place,
        `${path}: expected a string, not a ${isList(value) ? 'list' : 'map'}; quote the value`,
      );
    } else if (usage === 'flag' && !/^(true|false|yes|no|on|off|y|n)$/i.test(String(value))) {
      findings.refuse(place, `${path}: Docker Compose accepts only true or false here`);
    } else if (usage === 'text' && typeof value !== 'string') {
      findings.warn(place, `${path}: Docker Compose accepts only a string here; quote the value`);
    }
  };

  for (const service of services) {
    checkMap(service, SERVICE, '', 'a service');
    checkValues(service, findings);
  }
  checkMap(project, PROJECT, '', 'a compose file');
  for (const usage of ['unenforced', 'ignored'] as const) {
    const listed = [...unused[usage]].map(([path, place]) =>
      place === undefined ? path : `${path} (${place.text})`,
    );
    if (listed.length > 0) findings.warn(undefined, `${CONSEQUENCES[usage]}: ${listed.join(', ')}`);
  }
}
