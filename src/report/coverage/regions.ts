import { type CodeFile, type CodeFunction, missedLinesOf } from './code.ts';

/** A function that never ran, together with the functions that never ran and are reachable only through it. */
export interface Region {
  readonly entry: CodeFunction;
  readonly functions: number;
  /** The number of its lines that never ran. */
  readonly lines: number;
}

/** Functions that only format a value or print help, in Go, Rust, C++ and C. */
const NOISE =
  /\.(?:String|GoString|Error|Format|Describe|MarshalLog\w+)$|::(?:fmt|to_string|ToString|DebugString|operator<<)$|(?:^|[._:])(?:usage|help)$|(?:Usage|Help)$/;

/**
 * Finds the regions, most important first: the server's before its libraries', noise last, and otherwise the largest first. A region of
 * the server does not count the libraries behind it. Takes linear time, apart from sorting.
 */
export function regionsOf(files: readonly CodeFile[]): Region[] {
  const regions = new Map<CodeFunction, { functions: number; lines: number }>();
  const owners = ownersOf(files.flatMap(({ functions }) => functions));
  for (const file of files) {
    // A closure may share a line with the function around it.
    const counted = new Set<number>();
    for (const one of file.functions) {
      const entry = owners.get(one);
      if (!entry || entry.file.isLibrary !== file.isLibrary) continue;
      const region = regions.getOrInsert(entry, { functions: 0, lines: 0 });
      region.functions++;
      for (const line of missedLinesOf(one)) {
        if (!counted.has(line)) region.lines++;
        counted.add(line);
      }
    }
  }
  const rankOf = ({ file, name }: CodeFunction) =>
    4 * Number(file.isLibrary) + 2 * Number(NOISE.test(name)) + Number(file.unit === 'functions');
  return [...regions]
    .filter(([entry, { lines }]) => lines > 0 || entry.file.unit === 'functions')
    .map(([entry, size]) => ({ rank: rankOf(entry), region: { entry, ...size } }))
    .sort(
      (a, b) => a.rank - b.rank || b.region.lines - a.region.lines || b.region.functions - a.region.functions,
    )
    .map(({ region }) => region);
}

/**
 * Maps each function that never ran to the entry that dominates it, or to null if several entries reach it. An entry is called by a
 * function that ran, or has no known caller. An owner changes at most twice, so this needs no dominator tree.
 */
function ownersOf(functions: readonly CodeFunction[]): Map<CodeFunction, CodeFunction | null> {
  const entries = new Set(functions.flatMap((one) => (one.hasRun ? unreachedCalleesOf(one) : [])));
  const owners = new Map<CodeFunction, CodeFunction | null>([...entries].map((entry) => [entry, entry]));
  const claim = (entry: CodeFunction) => {
    owners.set(entry, entry);
    const changed = [entry];
    for (const caller of changed)
      for (const callee of unreachedCalleesOf(caller)) {
        const [owner, offered] = [owners.get(callee), owners.get(caller)!];
        if (owner === callee || owner === null || owner === offered) continue;
        owners.set(callee, owner === undefined ? offered : null);
        changed.push(callee);
      }
  };
  for (const entry of entries) claim(entry);
  // No search reaches the start of a later one. So in reverse order, a start without an owner has no caller outside its own cycle.
  const seen = new Set(owners.keys());
  const starts: CodeFunction[] = [];
  for (const start of functions) {
    if (start.hasRun || seen.has(start)) continue;
    starts.push(start);
    const reached = new Set([start]);
    for (const one of reached) {
      seen.add(one);
      for (const callee of unreachedCalleesOf(one)) if (!seen.has(callee)) reached.add(callee);
    }
  }
  for (const start of starts.reverse()) if (!owners.has(start)) claim(start);
  return owners;
}

/** A library that never ran does not hide the server's callbacks. */
function unreachedCalleesOf({ calls, file, hasRun }: CodeFunction): CodeFunction[] {
  return calls.filter((callee) => !callee.hasRun && (hasRun || !file.isLibrary || callee.file.isLibrary));
}
