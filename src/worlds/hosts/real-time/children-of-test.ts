import { LineInbox } from '../../../core/function-test/program-messages/line-inbox.ts';
import { LINES_TO } from '../../../core/world/program-lines.ts';

/** The inboxes of the tests currently running in this process. New child processes write to the last inbox. */
const openInboxes: LineInbox[] = [];

/** The value of the `LINES_TO` variable outside all tests. */
let originalLinesTo: string | undefined;

/** An inbox for the child processes and worker threads that a test starts itself. They inherit its path with the environment. */
export class ChildrenOfTest extends LineInbox {
  constructor() {
    super();
    if (openInboxes.length === 0) originalLinesTo = process.env[LINES_TO];
    openInboxes.push(this);
    process.env[LINES_TO] = this.file;
  }

  override close(): void {
    super.close();
    openInboxes.splice(openInboxes.indexOf(this), 1);
    const next = openInboxes.at(-1)?.file ?? originalLinesTo;
    if (next === undefined) delete process.env[LINES_TO];
    else process.env[LINES_TO] = next;
  }
}
