import { UsageError } from '../../../core/errors/usage-error.ts';
import { type Nanos, parseDuration } from '../../../core/world/nanos.ts';
import type { Findings } from './findings.ts';
import { type Data, type DataMap, entriesOf, isList, isMap, itemsOf, mapOf, positionOf } from './located.ts';

/** Typed access to the settings in one map. A setting of the wrong type is reported and treated as absent. */
export class Settings {
  readonly map: DataMap;
  private readonly findings: Findings;

  constructor(map: Data | undefined, findings: Findings) {
    this.map = isMap(map) ? map : mapOf([]);
    this.findings = findings;
  }

  text(name: string): string | null {
    const value = this.map[name] ?? null;
    if (value === null || typeof value !== 'object') return value === null ? null : textOf(value);
    this.refuse(name, `${name} must be a string`);
    return null;
  }

  number(name: string): number | null {
    const text = this.text(name);
    if (text === null || Number.isFinite(Number(text))) return text === null ? null : Number(text);
    this.refuse(name, `${name}: ${JSON.stringify(text)} is not a number`);
    return null;
  }

  duration(name: string): Nanos | null {
    const text = this.text(name);
    if (text === null) return null;
    try {
      return durationOf(text, name);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      this.refuse(name, error.message);
      return null;
    }
  }

  texts(name: string): string[] {
    const value = this.map[name] ?? null;
    if (value === null) return [];
    return (isList(value) ? value : [value]).map((item) => textOf(item));
  }

  /** Reads a list of maps. */
  each(name: string): readonly Settings[] {
    const value = this.map[name];
    return isList(value) ? itemsOf(value).map(([item]) => new Settings(item, this.findings)) : [];
  }

  within(name: string): Settings {
    const value = this.map[name] ?? null;
    if (value !== null && !isMap(value)) this.refuse(name, `${name} must be a mapping (name: value)`);
    return new Settings(value, this.findings);
  }

  /** Reads a map of strings. A name without a value maps to null. */
  record(name: string): Record<string, string | null> {
    const entries = entriesOf(this.within(name).map);
    return Object.fromEntries(entries.map(([key, value]) => [key, value === null ? null : textOf(value)]));
  }

  refuse(name: string, why: string): void {
    this.findings.refuse(positionOf(this.map, name), why);
  }
}

/** Converts a value to a string, as Compose does for unquoted values. */
export function textOf(value: Data): string {
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}

/** Parses a compound duration such as `1m30s`, or anything that `parseDuration` accepts. */
function durationOf(text: string, where: string): Nanos {
  const parts = text.match(/(?:\d*\.)?\d+[a-zµ]+/gy);
  if (parts?.join('') !== text) return parseDuration(text, where);
  const nanosOf = (part: string): Nanos =>
    /\dd$/.test(part)
      ? 24 * parseDuration(`0${part.slice(0, -1)}h`, where)
      : parseDuration(`0${part.replace('µ', 'u')}`, where);
  return parts.reduce((sum, part) => sum + nanosOf(part), 0);
}
