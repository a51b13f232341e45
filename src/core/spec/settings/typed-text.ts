import type { Seed } from '../../world/random.ts';
import { parseAssignment } from '../nemesis-text.ts';

/** Parses a number. An empty string gives NaN rather than 0. */
export function numberIn(text: string): number {
  return text.trim() === '' ? Number.NaN : Number(text);
}

/** Parses a seed. An integer becomes a number, so that further runs can use the following integers. */
export function seedIn(text: string): Seed {
  const n = Number(text);
  return Number.isSafeInteger(n) && String(n) === text ? n : text;
}

/** Parses `name=value` arguments into parameters. */
export function parametersIn(texts: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    texts.map((text) => {
      const { name, value } = parseAssignment(text, '--param');
      return [name, value];
    }),
  );
}

/** Parses `name=reason` arguments into accepted blind spots. The schema rejects a name without a reason. */
export function reasonsIn(texts: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    texts.map((text) => {
      const [name = '', ...reason] = text.split('=');
      return [name, reason.join('=')];
    }),
  );
}
