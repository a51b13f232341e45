import { UsageError } from '../../../core/errors/usage-error.ts';
import { type Accept, findAcceptError } from '../../../core/spec/accept.ts';
import {
  BlindSpots,
  blindSpotsOf,
  evidenceOf,
  rejectingVerdicts,
  unverifiedVerdicts,
  withAcceptedSpots,
} from '../../../core/spec/blind-spots.ts';
import { reasonsIn } from '../../../core/spec/settings/typed-text.ts';
import { summarizeFindings } from '../../../report/record/judged.ts';
import type { CheckFlags } from '../../flags/flags.ts';
import type { JudgedFile } from './judge-file.ts';

/** Judges the blind spots of one command's histories, as `momus test` judges those of its runs. */
export class BlindSpotJudge {
  private readonly spots = new BlindSpots<null>();
  private readonly strict: boolean | undefined;
  private readonly accept: Accept;

  constructor({ strict, accept = [] }: CheckFlags) {
    this.strict = strict;
    this.accept = reasonsIn(accept);
    for (const [name, reason] of Object.entries(this.accept)) {
      const error = findAcceptError(name, reason);
      if (error !== undefined) throw new UsageError(`--accept: ${error}`);
    }
  }

  /** Makes a pass with an intolerable blind spot `unknown`. The last history also answers for what no history has verified. */
  add(file: JudgedFile, isLast: boolean): JudgedFile {
    if (file.state === 'unread') return file;
    const { strict, accept } = this;
    const verdicts = [...withAcceptedSpots(file.verdicts, accept)];
    this.spots.add(evidenceOf(verdicts), null);
    if (file.judged.valid !== true) return file;
    const rejections = [...rejectingVerdicts(blindSpotsOf(verdicts), { strict, accept })];
    if (isLast && rejections.length === 0)
      rejections.push(...unverifiedVerdicts(this.spots.lasting, { accept }));
    verdicts.push(...rejections);
    const { findings, crashes, output, injected } = file.judged;
    return {
      ...file,
      verdicts,
      judged: summarizeFindings(verdicts, findings, { crashes, output, injected }),
    };
  }
}
