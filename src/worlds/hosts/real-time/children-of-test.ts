import { LineInbox } from '../../../core/function-test/program-messages/line-inbox.ts';
import { OUTPUT_FILE_VARIABLE } from '../../../core/world/program-lines.ts';

/** The inboxes of the tests currently running in this process. New child processes write to the last inbox. */
const openInboxes: LineInbox[] = [];

/** The value of the `OUTPUT_FILE_VARIABLE` variable outside all tests. */
let originalLinesTo: string | undefined;

/** An inbox for the child processes and worker threads that a test starts itself. They inherit its path with the environment. */
export class ChildrenOfTest extends LineInbox {
  constructor() {
    super();
    if (openInboxes.length === 0) originalLinesTo = process.env[OUTPUT_FILE_VARIABLE];
    openInboxes.push(this);
    process.env[OUTPUT_FILE_VARIABLE] = this.file;
  }

  override close(): void {
    super.close();
    openInboxes.splice(openInboxes.indexOf(this), 1);
    const next = openInboxes.at(-1)?.file ?? originalLinesTo;
    if (next === undefined) delete process.env[OUTPUT_FILE_VARIABLE];
    else process.env[OUTPUT_FILE_VARIABLE] = next;
  }
}
