#!/bin/sh
echo "$0" && cd "$(dirname "$0")/data" && pwd && ls -l . && cat ../data/a.txt
echo more >>b.txt && stat -c '%a %s' b.txt
helper && ../probe
