import { jsonOf } from '../../../histories/plain-value.ts';
import { Names } from './names.ts';

/** Every text once, by its number; 0 is no text. */
export class Texts extends Names {
  constructor() {
    super(['']);
  }

  /** Of a value as JSON; nothing is no text. */
  json(value: unknown): number {
    return value === undefined || value === null ? 0 : this.number(jsonOf(value));
  }
}
