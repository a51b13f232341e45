# A clock that stands in for that of the machine, which no test may change: system calls of perl change and read only /run/clock.
package Clock;
use strict;

my $FILE = '/run/clock';
my $RAW = 5_000_000_000;

# Microseconds that the wall clock is ahead, frequency, tick.
sub state { open(my $file, '<', $FILE) or return (1_000_000_000_000, 0, 10_000); split ' ', <$file> }

BEGIN {
  *CORE::GLOBAL::syscall = sub ($@) {
    my ($ahead, $frequency, $tick) = Clock::state();
    if ($_[0] == 228) {
      my $now = $RAW + ($_[1] == 4 ? 0 : $ahead);
      $_[2] = pack('q2', int($now / 1e6), $now % 1e6 * 1e3);
      return 0;
    }
    die "system call $_[0] is not one of a clock\n" if $_[0] != 159;
    my @timex = unpack('L x4 q4 l x4 q3 q2 q', $_[1]);
    my $modes = $timex[0];
    die "modes $modes\n" if $modes & ~0x4102;
    $frequency = $timex[2] if $modes & 0x2;
    $tick = $timex[11] if $modes & 0x4000;
    $ahead += $timex[9] * 1e6 + $timex[10] if $modes & 0x100;
    open(my $file, '>', $FILE) or die "$FILE: $!\n";
    print $file "$ahead $frequency $tick\n";
    close $file;
    $_[1] = pack('L x4 q4 l x4 q3 q2 q', $modes, 0, $frequency, (0) x 8, $tick) . "\0" x 100;
    return 0;
  };
}

1;
