# Reports a number each time, and writes down those that the broker has taken.
n=$(wc -l </sent/all 2>/dev/null || echo 0)
while sleep 0.3; do
  n=$((n + 1))
  mosquitto_pub -h mqtt.home -q 1 -t "$TOPIC" -m "$n" && echo "$n" >>/sent/all
done
