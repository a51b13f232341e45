/**
 * The keeper: a shell script that applies changes to a host, and undoes them all when its input closes, whether because
 * the run ended, Momus was killed or the connection broke. A connection without heartbeats counts as closed after about
 * 15 s. If the keeper itself is killed, the next keeper on that host undoes its changes.
 *
 * Each input line is a script. Before changing anything, a script calls `later NAME SCRIPT` to register the undo step,
 * and `never NAME` removes the step again. `$here` is the run's directory on the host, which holds these steps. The
 * response is the script's output, with each line prefixed by a space, and then a line `=CODE`. An empty input line is
 * a heartbeat. Failed undo steps are reported on stderr.
 */
export const KEEPER = String.raw`
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
LC_ALL=C
export PATH LC_ALL
umask 077
runs=/run/momus-hosts
mkdir -p "$runs" 2>/dev/null && [ -w "$runs" ] || runs=${'$'}{TMPDIR:-/tmp}/momus-hosts-$(id -u)
# Scripts lie in it that the next run performs: nobody else may have made it.
mkdir -p "$runs" && [ -O "$runs" ] && [ ! -h "$runs" ] || { echo "$runs is owned by another user" >&2; exit 1; }
here=$runs/$run
# Whether a process is the shell of that run, and not a later one with the same number.
keeps() { kill -0 "$1" 2>/dev/null && { [ ! -e "/proc/$1/cmdline" ] || grep -qF "run=$2" "/proc/$1/cmdline"; }; }
# Another command of the run that comes late finds no folder, and changes nothing.
undo() {
  over=${'$'}{1%.over}.over
  [ "$1" = "$over" ] || mv "$1" "$over" 2>/dev/null || return
  for step in "$over"/undo/*; do
    [ ! -e "$step" ] || here=$over sh "$step" >/dev/null 2>&1 </dev/null || echo "not undone: ${'$'}{step##*/}" >&2
  done
  rm -rf "$over"
}
# What can't be noted is not begun.
later() { printf '%s\n' "$2" >"$here/new" && mv "$here/new" "$here/undo/$1" || exit; }
never() { rm -f "$here/undo/$1"; }
for other in "$runs"/*; do
  name=${'$'}{other##*/}
  [ -d "$other" ] && ! keeps "$(cat "$other/keeper" 2>/dev/null)" "${'$'}{name%.over}" && undo "$other"
done
# In one step: another shell that begins now would undo a folder without a keeper.
mkdir -p "$runs/.$run/undo" && echo $$ >"$runs/.$run/keeper" && mv "$runs/.$run" "$here" || exit
# What it starts gets its signals back: a trap is no part of another program.
trap : HUP INT TERM PIPE
(
  quiet=0
  while sleep 2 && [ -d "$here" ]; do
    if rm "$here/alive" 2>/dev/null; then quiet=0; else quiet=$((quiet + 1)); fi
    most=7
    [ -e "$here/busy" ] && most=90
    [ "$quiet" -gt "$most" ] && undo "$here" && keeps $$ "$run" && kill -KILL $$
  done
) </dev/null >/dev/null 2>&1 &
echo " $here"
echo =0
while IFS= read -r line; do
  [ -d "$here" ] || { echo "the heartbeat from Momus timed out, so all changes were undone" >&2; exit 1; }
  # Not ":", with which a full disk would end the shell.
  true >"$here/alive"
  [ -z "$line" ] && continue
  true >"$here/busy"
  said=$(eval "$(printf %b "$line")" 2>&1 </dev/null)
  code=$?
  # Signs of life have waited behind the script.
  true >"$here/alive"
  rm -f "$here/busy"
  printf '%s\n' "$said" | sed 's/^/ /'
  echo "=$code"
done
undo "$here"
`;

/** Encodes a script as one line of the keeper's input. */
export function asLine(script: string): string {
  return script.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
}
