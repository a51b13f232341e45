# Formats manuals and uses the network in child processes, and computes for seconds without a system call.
use strict;
use HTTP::Tiny;
use Math::BigFloat;
use Pod::Man;
use Time::HiRes 'time';

for my $module ('HTTP/Tiny.pm', 'Math/BigFloat.pm', 'Math/BigInt.pm', 'Pod/Man.pm') {
  next if fork;
  my $parser = Pod::Man->new;
  $parser->output_string(\my $manual);
  $parser->parse_file($INC{$module});
  print join(' ', $$, length $manual, HTTP::Tiny->new->get('http://api/')->{content}), "\n";
  exit;
}
my $sum = 0;
$sum += rand for 1 .. 60_000_000;
while (wait > 0) { die "a child failed" if $? }
print join(' ', 'done', $sum, time, keys %INC), "\n";
