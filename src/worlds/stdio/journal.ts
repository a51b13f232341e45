import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { outside } from '../../core/determinism/thread-state.ts';
import type { Nanos } from '../../core/world/nanos.ts';

/** The journal is written in parts of about this many characters. */
const PART_LENGTH = 2 ** 16;

/** Writes `messages.jsonl`, which has one line per message with its send time in ns. */
export class Journal {
  private readonly file: string;
  private readonly now: () => Nanos;
  private text = '';

  constructor(folder: string, now: () => Nanos) {
    this.file = join(folder, 'messages.jsonl');
    this.now = now;
  }

  readonly add = (line: string): void => {
    this.text += `{"time":${this.now()},"message":${line}}\n`;
    if (this.text.length >= PART_LENGTH) this.flush();
  };

  flush(): void {
    try {
      outside(() => appendFileSync(this.file, this.text));
    } catch {
      // A full disk must not fail the run, so an error only truncates the journal.
    }
    this.text = '';
  }
}
