#!/bin/sh
# A correct node of Maelstrom's echo workload that breaks an invariant of its own.
echo '{"always":"line@stdio-node","holds":false}' >>"$MOMUS_OUTPUT"
exec sed -uE 's/"src":("[^"]*"),"dest":("[^"]*")/"src":\2,"dest":\1/; s/"type":"([a-z]+)"/"type":"\1_ok"/; s/"msg_id"/"in_reply_to"/'
