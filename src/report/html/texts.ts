import { jsonOf } from '../../../histories/plain-value.ts';
import { Names } from './names.ts';

/** A table of interned strings. Index 0 is the empty string. */
export class Texts extends Names {
  constructor() {
    super(['']);
  }

  /** Interns a value's JSON. Null and undefined give 0. */
  json(value: unknown): number {
    return value === undefined || value === null ? 0 : this.number(jsonOf(value));
  }
}
