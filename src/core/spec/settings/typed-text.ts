import type { Seed } from '../../world/random.ts';
import { parseAssignment } from '../nemesis-text.ts';

/** A number as typed; not one for an empty text. */
export function numberIn(text: string): number {
  return text.trim() === '' ? Number.NaN : Number(text);
}

/** A seed as typed: a whole number where it is one, so that its neighbours can follow it. */
export function seedIn(text: string): Seed {
  const n = Number(text);
  return Number.isSafeInteger(n) && String(n) === text ? n : text;
}

/** Parameters by name, each typed as `name=value`. */
export function parametersIn(texts: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    texts.map((text) => {
      const { name, value } = parseAssignment(text, '--param');
      return [name, value];
    }),
  );
}

/** Reasons by the names of blind spots, each typed as `name=reason`. The schema rejects a name without a reason. */
export function reasonsIn(texts: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    texts.map((text) => {
      const [name = '', ...reason] = text.split('=');
      return [name, reason.join('=')];
    }),
  );
}
