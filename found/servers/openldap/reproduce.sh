#!/bin/bash
# bash reproduce.sh deletion|first_writes|concurrent: shows a bug of two OpenLDAP providers without Momus.
# Needs slapd, ldap-utils and Node.js, and uses fixed loopback ports. The logs stay in a temporary directory.
scenario=${1:?name a scenario: deletion, first_writes or concurrent}
cd "$(mktemp -d)" && pwd || exit
for n in 1 2; do
  mkdir $n
  cat > $n.conf <<END
include /etc/ldap/schema/core.schema
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload syncprov
serverID $n
database mdb
suffix o=test
rootdn o=test
rootpw secret
directory $n
syncrepl rid=1 provider=ldap://127.0.0.1:3891$((3 - n)) searchbase=o=test type=refreshAndPersist
  retry="1 +" bindmethod=simple binddn=o=test credentials=secret
multiprovider on
overlay syncprov
END
done

start() { slapd -d sync -f $1.conf -h ldap://127.0.0.1:3890$1 2>> $1.log & pid[$1]=$!; sleep 3; }
stop() { kill -$2 ${pid[$1]}; wait ${pid[$1]}; }
at() { "$2" -x -H ldap://127.0.0.1:3890$1 -D o=test -w secret "${@:3}"; }
change() { printf "$2\n\n" "${@:3}" | at $1 ldapmodify -a > /dev/null; }
add() { change $1 'dn: cn=%s,o=test\nobjectClass: person\nsn: old' "${@:2}"; }
modify() { change $1 "dn: cn=%s,o=test\nchangetype: modify\nreplace: sn\nsn: $1" "${@:2}"; }
dump() { at $1 ldapsearch -LLL -b o=test sn contextCSN | awk -v RS= '{ $1 = $1; print }' | sort; }
show() { for n in 1 2; do dump $n | sed "s/^/provider $n: /"; done; echo; }

deletion() {
  add 1 ann; sleep 1
  kill -STOP $relay
  modify 1 ann
  at 2 ldapdelete cn=ann,o=test
  kill -CONT $relay
  sleep 10; show
  stop 1 TERM; stop 2 TERM; start 1; start 2; show
}

first_writes() {
  stop 1 TERM
  add 2 ann
  stop 2 KILL; start 2; start 1
  add 2 bob
  sleep 3; show
  stop 2 TERM
  add 1 cy
  start 2; show
}

concurrent() {
  add 1 {1..300}; sleep 4
  for n in {1..150}; do
    modify 1 $n $((n + 150)) &
    modify 2 $n $((n + 150))
    wait $!
  done
  sleep 10
  diff <(dump 1) <(dump 2)
}

trap 'kill $(jobs -p); wait' EXIT
# The providers replicate through this relay. Stopping it delays their messages.
node -e 'for (const n of [1, 2]) net.createServer({ noDelay: true }, (client) =>
  stream.pipeline(client, net.connect(38900 + n, "127.0.0.1").setNoDelay(), client, () => {})
).listen(38910 + n, "127.0.0.1")' &
relay=$!
start 1; start 2
change 1 'dn: o=test\nobjectClass: organization'
sleep 3
"$scenario"
