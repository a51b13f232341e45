import { JsonLines } from '../../../core/text/json-lines.ts';
import { Description, POLLOUT } from './description.ts';

/** The file to which programs write lines for their test. A line counts once it is written, whatever becomes of the program. */
export class LineSink extends Description {
  readonly ready = POLLOUT;
  private readonly lines = new JsonLines();
  private readonly onLine: (line: string) => void;

  constructor(onLine: (line: string) => void) {
    super();
    this.onLine = onLine;
  }

  /** Nothing stands in it. */
  read(): Uint8Array {
    return new Uint8Array();
  }

  write(bytes: Uint8Array): number {
    for (const line of this.lines.add(bytes)) this.onLine(line);
    return bytes.length;
  }

  protected close(): void {
    for (const line of this.lines.end()) this.onLine(line);
  }
}
