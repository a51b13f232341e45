import { DEFAULT_BUDGET } from '../../../../checkers/checker.ts';
import { HISTORY_FORMATS } from '../../../../histories/format.ts';
import { printable } from '../../../../histories/text/printable.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { isRejection } from '../../../core/spec/blind-spots.ts';
import { counted } from '../../../core/text/counts.ts';
import { EXIT, exitCode } from '../../../findings/exit-codes.ts';
import { formatJudgement } from '../../../report/judgement.ts';
import { choose } from '../../flags/choose.ts';
import type { CheckFlags } from '../../flags/flags.ts';
import { readCount } from '../../flags/read-count.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { BlindSpotJudge } from './blind-spot-judge.ts';
import type { CheckTask } from './check-task.ts';
import { copyOfStream } from './copy-of-stream.ts';
import { historiesIn } from './histories-in.ts';
import { type JudgedFile, judgeFile } from './judge-file.ts';
import { storedRunOf } from './stored-run.ts';

/** `momus check`: checks a history file, or the histories in a directory. Returns the exit code of the worst verdict. */
export async function check(path: string, flags: CheckFlags, terminal: Terminal): Promise<number> {
  const format = flags.format === undefined ? undefined : choose(flags.format, HISTORY_FORMATS, '--format');
  const steps = flags.steps === undefined ? DEFAULT_BUDGET.steps : readCount(flags.steps, '--steps');
  const judge = new BlindSpotJudge(flags);
  const stream = await copyOfStream(path);
  const files = stream === undefined ? historiesIn(path) : [path];
  if (files.length > 1 && typeof flags.report === 'string')
    throw new UsageError(
      '--report: each key has its own history; omit the file name to write one report per key',
    );
  const codes: number[] = [];
  try {
    for (const file of files) {
      if (codes.length > 0 && !flags.json) terminal.out('');
      const task = { file, path: stream?.path ?? file, format, flags, budget: { ...DEFAULT_BUDGET, steps } };
      codes.push(await checkFile(task, (judged) => judge.add(judged, file === files.at(-1)), terminal));
    }
  } finally {
    stream?.remove();
  }
  return [EXIT.invalid, EXIT.unknown].find((worst) => codes.includes(worst)) ?? EXIT.valid;
}

async function checkFile(
  task: Omit<CheckTask, 'from'>,
  withRejections: (file: JudgedFile) => JudgedFile,
  terminal: Terminal,
): Promise<number> {
  const { file, flags } = task;
  const writePage =
    flags.report === undefined ? async () => {} : (await import('./check-page.ts')).checkPage(task, terminal);
  const run = task.path === file ? storedRunOf(file, flags) : undefined;
  const lenient =
    run === undefined
      ? await judgeFile(task)
      : await (await import('./judge-stored-run.ts')).judgeStoredRun(run, task.budget);
  // A stored run has the verdict of its test, whose other runs may have verified what it did not.
  const judged = run === undefined || flags.strict ? withRejections(lenient) : lenient;
  if (judged.state === 'unread') {
    if (flags.json) terminal.out(jsonOutput({ file, valid: 'unknown', verdicts: [], reason: judged.reason }));
    else terminal.err(terminal.paintErr.yellow(`? unknown: ${judged.reason}`));
    return EXIT.unknown;
  }
  const { events, warnings, takenFor, verdicts, judged: result } = judged;
  for (const warning of warnings) terminal.err(terminal.paintErr.yellow(printable(warning)));
  if (flags.json) {
    terminal.out(jsonOutput({ file, ...result, verdicts }));
  } else {
    const detected = takenFor === undefined ? '' : `, detected as ${takenFor}`;
    terminal.out(terminal.paint.dim(`${printable(file)}: ${counted(events, 'event')}${detected}\n`));
    terminal.out(formatJudgement(result, terminal));
    if (verdicts.some(isRejection)) {
      const command = run === undefined ? 'pass' : 'run the test with';
      terminal.out(terminal.paint.dim(`\n  If a blind spot is intended, ${command} --accept 'NAME=REASON'.`));
    }
  }
  await writePage(judged);
  return exitCode(result.valid);
}
