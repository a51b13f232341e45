import type { Nanos } from '../../../core/world/nanos.ts';
import { quoted } from '../reach/shell.ts';

/** The largest drift that the kernel accepts, in ppm. */
export const MAX_DRIFT = 100_000;

/**
 * A Perl program that changes a machine's clock with adjtimex(2). Most machines have Perl, whereas `date` can only set
 * an absolute time, which is stale by the time it is applied. The first change saves the clock's rate and its offset
 * from CLOCK_MONOTONIC_RAW, which cannot be changed; `reset` restores both.
 */
const CLOCK_PROGRAM = String.raw`
my ($change, @by) = @ARGV;
my $machine = (split " ", qx(uname -m))[0];
my %numbers = (x86_64 => [159, 228], aarch64 => [171, 113], riscv64 => [171, 113]);
my ($adjtimex, $gettime) = @{$numbers{$machine} or die "clocks of $machine can't be changed\n"};
my ($OFFSET, $FREQUENCY, $TICK) = (0x100, 0x2, 0x4000);
# The struct timex of 64-bit machines has 208 bytes.
my $fields = "L x4 q4 l x4 q3 q2 q";
sub adjust {
  my ($modes, $frequency, $micros, $tick) = @_;
  my $seconds = int($micros / 1e6);
  $seconds-- if $seconds * 1e6 > $micros;
  my $timex = pack($fields, $modes, 0, $frequency, 0, 0, 0, 0, 0, 0, $seconds, $micros - $seconds * 1e6, $tick) . "\0" x 100;
  syscall($adjtimex, $timex) >= 0 or die "the clock can't be changed: $!\n";
  return (unpack($fields, $timex))[2, 11];
}
sub now {
  my $time = "\0" x 16;
  syscall($gettime, $_[0], $time) == 0 or die "the clock can't be read: $!\n";
  my ($seconds, $nanos) = unpack("q2", $time);
  return $seconds * 1e6 + int($nanos / 1e3);
}
# A busy machine may let much time pass between two readings: the closest of several count.
sub ahead {
  my ($least, $ahead);
  for (1 .. 20) {
    my ($before, $wall, $after) = (now(4), now(0), now(4));
    ($least, $ahead) = ($after - $before, $wall - int(($before + $after) / 2)) if !defined $least || $after - $before < $least;
  }
  return $ahead;
}
my $file = "$ENV{here}/clock-before";
if (!-e $file) {
  my @state = (ahead(), adjust(0, 0, 0, 0));
  open(my $before, ">", $file) or die "$file: $!\n";
  print $before "@state" and close($before) or die "$file: $!\n";
}
open(my $before, "<", $file) or die "$file: $!\n";
my ($ahead, $frequency, $tick) = split " ", <$before>;
if ($change eq "step") { adjust($OFFSET, 0, $by[0], 0); print ahead() - $ahead }
elsif ($change eq "drift") {
  my $ticks = int($by[0] / 100);
  adjust($FREQUENCY | $TICK, $frequency + int(($by[0] - 100 * $ticks) * 65536), 0, $tick + $ticks);
}
elsif ($change eq "strobe") {
  my ($by, $period, $lasts) = @by;
  for (my $i = 0; $i * $period < $lasts; $i++) {
    adjust($OFFSET, 0, $i % 2 ? -$by : $by, 0);
    select(undef, undef, undef, $period / 1e6);
  }
  adjust($OFFSET, 0, $ahead - ahead(), 0);
}
elsif ($change eq "reset") {
  print ahead() - $ahead;
  adjust($FREQUENCY | $TICK, $frequency, 0, $tick);
  adjust($OFFSET, 0, $ahead - ahead(), 0);
  unlink $file;
}
`;

type Change =
  | readonly ['step', by: Nanos]
  | readonly ['drift', ppm: number]
  | readonly ['strobe', by: Nanos, period: Nanos, lasts: Nanos];

/** Returns the script that changes a machine's clock. */
export function clockScript([change, ...amounts]: Change): string {
  const numbers = amounts.map((value) => (change === 'drift' ? value : Math.round(value / 1e3))).join(' ');
  return [
    `cat >"$here/new.pl" <<'END' && mv "$here/new.pl" "$here/clock.pl" || exit${CLOCK_PROGRAM}END`,
    `later clock ${quoted(RESET)}`,
    'export here',
    ...(change === 'strobe' ? [STOP_STROBE] : []),
    change === 'strobe'
      ? `perl "$here/clock.pl" strobe ${numbers} >/dev/null 2>&1 & echo $! >"$here/strobe"`
      : `perl "$here/clock.pl" ${change} ${numbers}`,
  ].join('\n');
}

/** Parses the clock offset that a script printed after a step or before a reset. */
export function skewIn(output: string | null): { readonly skew: Nanos } | null {
  const micros = output?.split('\n').at(-1);
  return micros === undefined || !/^-?\d+$/.test(micros) ? null : { skew: Number(micros) * 1e3 };
}

/**
 * Stops the strobe program. Its PID may have been reused, so the script checks that the command line has this run's
 * directory.
 */
const STOP_STROBE = `strobe=$(cat "$here/strobe" 2>/dev/null) && own=${'$'}{here%.over} && grep -qsF "${'$'}{own##*/}" "/proc/$strobe/cmdline" && kill "$strobe"; rm -f "$here/strobe"`;

const RESET = `export here; ${STOP_STROBE}; [ ! -e "$here/clock-before" ] || perl "$here/clock.pl" reset`;

/** Restores the clock's time and rate. If that fails, it is retried at the end of the run. */
export const RESET_CLOCK = `{ ${RESET}; } && never clock`;
