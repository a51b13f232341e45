/** A flag that makes HotSpot cheaper to trace. */
interface Flag {
  readonly flag: string;
  /** Matches the user's options that decide the same question. */
  readonly unless: RegExp;
}

const COMPILERS =
  /TieredStopAtLevel|-TieredCompilation|CompilationMode|CICompilerCount|CodeHeapSize|JVMCI|jdk\.incubator\.vector/;

/**
 * These flags only choose when and how methods are compiled. No flag may change what a program computes, or which classes and options
 * the JVM accepts. No garbage collector is selected: a JVM that sees one CPU uses the serial collector by itself.
 */
const FLAGS: readonly Flag[] = [
  // A run is too short to repay the optimizing compiler. The Vector API is unusably slow without it, and the JVM
  // validates the number of compiler threads and the sizes of the code heaps against the compilers in use.
  { flag: '-XX:TieredStopAtLevel=1', unless: COMPILERS },
  // The flag above would shrink the code cache to a fifth, and a full cache can throw a VirtualMachineError.
  { flag: '-XX:ReservedCodeCacheSize=240m', unless: new RegExp(`${COMPILERS.source}|CodeCacheSize|-Xint`) },
  // Threads switch only at system calls, so a background compiler cannot help a thread that computes.
  { flag: '-XX:-BackgroundCompilation', unless: /BackgroundCompilation|-Xbatch/ },
  // Each compilation then costs several ptrace stops, so compile only the hottest methods.
  { flag: '-XX:CompileThresholdScaling=10', unless: /CompileThreshold|Tier\d|-Xcomp/ },
  // Otherwise the compiler asks for the amount of free memory after each method.
  {
    flag: '-XX:-UseDynamicNumberOfCompilerThreads',
    unless: /UseDynamicNumberOfCompilerThreads/,
  },
];

/** Flags that keep the compilers within the CPU model, for machines on which `cpuid` cannot be trapped. */
const CPU_FLAGS: readonly Flag[] = [
  { flag: '-XX:UseAVX=2', unless: /UseAVX|UseSSE/ },
  { flag: '-XX:-UseSHA', unless: /UseSHA/ },
];

/** The version's text names the compilers in use. */
const PRINTS_VERSION = /(?:^| )--?(?:show-?)?version(?: |$)/;

/**
 * The flags that Momus adds. `options` is the text of all options that the user has given. `knows` tests whether the JVM has a flag
 * with this name, because it would not start with any other. `seesRealCpu` adds the flags that hide CPU features.
 */
export function flagsFor(options: string, knows: (name: string) => boolean, seesRealCpu = false): string[] {
  if (PRINTS_VERSION.test(options)) return [];
  return [...FLAGS, ...(seesRealCpu ? CPU_FLAGS : [])]
    .filter(({ unless }) => !unless.test(options))
    .map(({ flag }) => flag)
    .filter((flag) => knows(flag.replace(/^-XX:[-+]?|=.*/g, '')));
}
