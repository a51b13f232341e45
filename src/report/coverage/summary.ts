import type { CoverageReport, ProgramCoverage } from '../../core/code-coverage/report.ts';
import { type CodeFile, filesOf, type Totals, totalsOf } from './code.ts';
import { regionsOf } from './regions.ts';

const MAX_REGIONS = 30;

/** Tools that start scripts and health checks commonly run. Distributions strip them, and nobody wants their coverage. */
const TOOL =
  /^(?:\[|[ef]?grep|(?:base|dir|host|u)name|ch(?:grp|mod|own|root)|(?:mk|rm)dir|(?:md5|sha\d+)sum|cat|cp|curl|cut|date|dd|df|du|echo|expr|false|find|flock|getconf|getent|gzip|head|id|ip|jq|kill|ldconfig|ln|locale|ls|mktemp|mv|nc|nice|nohup|nproc|openssl|pgrep|printf|ps|readlink|realpath|rm|runuser|sed|seq|setpriv|setsid|sleep|sort|stat|su|sync|tail|tar|tee|test|timeout|touch|tr|true|truncate|uniq|wc|wget|which|whoami|xargs)$/;

/** A coverage report in a bounded size. Plain JSON data, which `--json` prints. */
export interface CoverageSummary extends Omit<CoverageReport, 'programs'> {
  /** Only the parts that have code. */
  readonly totals: readonly PartTotals[];
  /** The most important regions that never ran. */
  readonly regions: readonly ShownRegion[];
}

export interface PartTotals extends Totals {
  /** `previous` is the server's own code in the release that `--upgrade-from` names. */
  readonly part: 'server' | 'libraries' | 'previous';
  readonly unit: ProgramCoverage['unit'];
  readonly programs: readonly string[];
}

export interface ShownRegion {
  /** The name of its first function. */
  readonly name: string;
  /** The path as the compiler recorded it, or the name of a program without lines. */
  readonly file: string;
  /** 0 in a program without lines. */
  readonly line: number;
  readonly lines: number;
  readonly functions: number;
  readonly isLibrary?: true | undefined;
}

/** Live pages show the same report again and again. */
const summaries = new WeakMap<CoverageReport, CoverageSummary>();

/** The files of the release under test. */
export function currentFilesOf({ programs }: CoverageReport): CodeFile[] {
  return filesOf(programs.filter(({ isPrevious }) => !isPrevious));
}

export function summaryOf(report: CoverageReport): CoverageSummary {
  return summaries.getOrInsertComputed(report, () => {
    const { programs, unmeasured, ...rest } = report;
    const files = currentFilesOf(report);
    const isOwn = ({ isLibrary }: CodeFile) => !isLibrary;
    const parts = [
      ['server', files.filter(isOwn)],
      ['libraries', files.filter((file) => !isOwn(file))],
      ['previous', filesOf(programs.filter(({ isPrevious }) => isPrevious)).filter(isOwn)],
    ] as const;
    const totals = parts.flatMap(([part, ofPart]) =>
      (['lines', 'functions'] as const).flatMap((unit) => {
        const counted = ofPart.filter((file) => file.unit === unit);
        const names = [...new Set(counted.map(({ program }) => program))];
        return counted.length === 0 ? [] : { part, unit, programs: names, ...totalsOf(counted) };
      }),
    );
    const regions = regionsOf(files)
      .slice(0, MAX_REGIONS)
      .map(({ entry: { name, file, line }, lines, functions }) => ({
        name,
        file: file.path,
        line,
        lines,
        functions,
        ...(file.isLibrary && { isLibrary: true as const }),
      }));
    const servers = unmeasured.filter(({ name, reason }) => reason !== 'no symbols' || !TOOL.test(name));
    const isOnlyTools = servers.length === 0 && programs.length === 0;
    return { totals, regions, unmeasured: isOnlyTools ? unmeasured : servers, ...rest };
  });
}

/** Whether the runs have started no traced program, so that there is nothing to explain. */
export function isBlank({ totals, unmeasured, unmatched }: CoverageSummary): boolean {
  return totals.length + unmeasured.length + (unmatched?.length ?? 0) === 0;
}
