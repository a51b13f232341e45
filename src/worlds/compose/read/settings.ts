import { UsageError } from '../../../core/errors/usage-error.ts';
import { type Nanos, parseDuration } from '../../../core/world/nanos.ts';
import type { Findings } from './findings.ts';
import { type Data, type DataMap, entriesOf, isList, isMap, itemsOf, mapOf, placeOf } from './located.ts';

/** Reads settings of one map; one of the wrong type is reported, and read as if it weren't there. */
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
    this.refuse(name, `${name} is one text`);
    return null;
  }

  number(name: string): number | null {
    const text = this.text(name);
    if (text === null || Number.isFinite(Number(text))) return text === null ? null : Number(text);
    this.refuse(name, `${name}: ${JSON.stringify(text)} is no number`);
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

  /** The maps in a list. */
  each(name: string): readonly Settings[] {
    const value = this.map[name];
    return isList(value) ? itemsOf(value).map(([item]) => new Settings(item, this.findings)) : [];
  }

  within(name: string): Settings {
    const value = this.map[name] ?? null;
    if (value !== null && !isMap(value)) this.refuse(name, `${name} holds settings (name: value)`);
    return new Settings(value, this.findings);
  }

  /** Names with their values, as texts; null where there is none. */
  record(name: string): Record<string, string | null> {
    const entries = entriesOf(this.within(name).map);
    return Object.fromEntries(entries.map(([key, value]) => [key, value === null ? null : textOf(value)]));
  }

  refuse(name: string, why: string): void {
    this.findings.refuse(placeOf(this.map, name), why);
  }
}

/** As compose prints values that were written without quotes. */
export function textOf(value: Data): string {
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}

/** `1m30s` as well as what `parseDuration` reads. */
function durationOf(text: string, where: string): Nanos {
  const parts = text.match(/\d*\.?\d+[a-zµ]+/g);
  if (parts?.join('') !== text) return parseDuration(text, where);
  const nanosOf = (part: string): Nanos =>
    /\dd$/.test(part)
      ? 24 * parseDuration(`0${part.slice(0, -1)}h`, where)
      : parseDuration(`0${part.replace('µ', 'u')}`, where);
  return parts.reduce((sum, part) => sum + nanosOf(part), 0);
}
