#!/bin/sh
# Sends back whatever it is sent. Enough for messages whose text holds no quotes.
id=0
while read -r line; do
  field() { printf '%s' "$line" | sed -n "s/.*\"$1\":\"*\([^\",}]*\).*/\1/p"; }
  id=$((id + 1))
  head="{\"src\":\"$(field dest)\",\"dest\":\"$(field src)\",\"body\":{\"msg_id\":$id,\"in_reply_to\":$(field msg_id)"
  case $(field type) in
    init) echo "$head,\"type\":\"init_ok\"}}" ;;
    echo) echo "$head,\"type\":\"echo_ok\",\"echo\":\"$(field echo)\"}}" ;;
  esac
done
