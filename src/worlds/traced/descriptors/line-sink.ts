import { JsonLines } from '../../../core/text/json-lines.ts';
import { Description, POLLOUT } from './description.ts';

/** The file through which programs send lines to their test. A line is delivered as soon as it is written, even if the program then crashes. */
export class LineSink extends Description {
  readonly ready = POLLOUT;
  private readonly lines = new JsonLines();
  private readonly onLine: (line: string) => void;

  constructor(onLine: (line: string) => void) {
    super();
    this.onLine = onLine;
  }

  /** Always at end of file. */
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
