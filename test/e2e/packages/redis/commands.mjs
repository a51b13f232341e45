// One sequence a line, on an empty database each; commands are parted by " ; ", words by blanks, and "..." holds blanks.
export const SEQUENCES = `
SET a 1 ; GET a ; GET b ; SET a 2 NX ; SET a 2 XX ; GET a ; SETNX a 3 ; SETNX b 3 ; SET a 4 GET ; SET c 1 NX GET ; SET a 5 XX GET
SET a 1 EX 10 ; TTL a ; PTTL nope ; PERSIST a ; TTL a ; SET a 1 PX 0 ; SET a 1 EX -1 ; SET a 1 EX x ; SET a 1 KEEPTTL ; SET a 1 EX 10 PX 10 ; SET a
SETEX a 10 v ; SETEX a 0 v ; PSETEX a 1000 v ; GETEX a PERSIST ; TTL a ; GETDEL a ; GETDEL a ; GETSET a 9 ; GETSET a 10
INCR a ; INCRBY a 5 ; DECR a ; DECRBY a 10 ; INCRBYFLOAT a 1.5 ; INCR a ; SET s x ; INCR s ; INCRBY s 1.5 ; INCRBYFLOAT s 1 ; SET big 9223372036854775807 ; INCR big
APPEND a x ; APPEND a yz ; STRLEN a ; GETRANGE a 0 1 ; GETRANGE a -2 -1 ; SETRANGE a 5 q ; GET a ; SETRANGE a -1 q ; SUBSTR a 0 0
MSET a 1 b 2 ; MGET a b c ; MSETNX c 1 a 2 ; MSETNX c 1 d 2 ; MSET a ; MGET
DEL a b ; SET a 1 ; EXISTS a a b ; DEL a ; UNLINK a ; TYPE a ; SET a 1 ; TYPE a ; RENAME a b ; RENAME a b ; RENAMENX b c ; COPY c d ; COPY c d ; COPY c d REPLACE ; TOUCH c d e
EXPIRE a 10 ; SET a 1 ; EXPIRE a 10 NX ; EXPIRE a 20 NX ; EXPIRE a 5 GT ; EXPIRE a 30 GT ; EXPIRE a 100 XX ; EXPIRE a -1 ; EXISTS a ; EXPIRE a x ; EXPIREAT a 1 ; EXPIRETIME a ; PEXPIRETIME a
LPUSH l a b c ; RPUSH l d ; LRANGE l 0 -1 ; LLEN l ; LINDEX l 0 ; LINDEX l 99 ; LSET l 0 z ; LSET l 99 z ; LSET nope 0 z ; LINSERT l BEFORE a q ; LINSERT l AFTER nope q ; LREM l 0 q ; LTRIM l 1 2 ; LRANGE l 0 -1 ; LPOP l ; RPOP l ; RPOP l ; EXISTS l
LPUSHX l a ; RPUSHX l a ; RPUSH l a b c a b c ; LPOS l b ; LPOS l b RANK -1 ; LPOS l b COUNT 0 ; LPOS l b RANK 0 ; LPOP l 2 ; LPOP l 0 ; LPOP nope 2 ; RPOP l 99 ; LPOP l -1
RPUSH l a b c ; RPOPLPUSH l m ; LMOVE l m LEFT RIGHT ; LRANGE m 0 -1 ; BRPOPLPUSH l m 0.01 ; BRPOPLPUSH l m 0.01 ; BLPOP m 0.01 ; BRPOP m 0.01 ; BLPOP m 0.01 ; BLPOP m 0.01 ; BLMOVE m l LEFT LEFT 0.01 ; LMPOP 2 x l LEFT ; BLMPOP 0.01 1 l LEFT ; BZPOPMIN z 0.01
HSET h a 1 b 2 ; HGET h a ; HGET h z ; HMGET h a z ; HGETALL h ; HKEYS h ; HVALS h ; HLEN h ; HEXISTS h a ; HDEL h a z ; HSETNX h b 9 ; HSETNX h c 9 ; HINCRBY h n 5 ; HINCRBYFLOAT h n 1.5 ; HINCRBY h n 1 ; HSTRLEN h n ; HSET h a ; HMSET h x 1 y 2 ; HGETALL nope ; HSCAN h 0
SADD s a b c ; SADD s a ; SCARD s ; SISMEMBER s a ; SMISMEMBER s a z ; SREM s a z ; SADD t b d ; SINTER s t ; SINTERCARD 2 s t ; SDIFF s t ; SUNIONSTORE u s t ; SCARD u ; SMOVE s t c ; SMOVE s t zz ; SINTERSTORE v s nope ; EXISTS v
SADD s a ; SPOP s ; SPOP s ; SPOP s 2 ; SRANDMEMBER s ; SRANDMEMBER s 2 ; SADD s 1 2 3 ; SMEMBERS s ; OBJECT ENCODING s
ZADD z 1 a 2 b 3 c ; ZADD z 1 a ; ZADD z XX CH 5 a ; ZADD z NX 9 a ; ZADD z GT 4 a ; ZADD z LT 4 a ; ZADD z INCR 1 a ; ZADD z NX GT 1 a ; ZSCORE z a ; ZSCORE z q ; ZMSCORE z a q ; ZCARD z ; ZCOUNT z 2 (5 ; ZCOUNT z -inf +inf ; ZINCRBY z 1.5 b ; ZRANK z a ; ZREVRANK z a ; ZRANK z q ; ZADD z x a
ZADD z 1 a 2 b 3 c 4 d ; ZRANGE z 0 -1 ; ZRANGE z 0 -1 WITHSCORES ; ZRANGE z 0 1 REV ; ZRANGE z (1 3 BYSCORE ; ZRANGE z 3 (1 BYSCORE REV LIMIT 0 1 ; ZREVRANGE z 0 1 WITHSCORES ; ZRANGEBYSCORE z -inf 2 WITHSCORES LIMIT 0 1 ; ZREVRANGEBYSCORE z +inf 2 ; ZREM z a q ; ZREMRANGEBYSCORE z 3 3 ; ZREMRANGEBYRANK z 0 0 ; ZPOPMIN z ; ZPOPMIN z ; ZPOPMAX z 2 ; EXISTS z
ZADD z 0 a 0 b 0 c ; ZRANGEBYLEX z - + ; ZRANGEBYLEX z [b (c ; ZLEXCOUNT z - + ; ZRANGE z [a [b BYLEX ; ZREMRANGEBYLEX z [a [a ; ZRANGEBYLEX z b c ; ZRANGE z 0 1 BYLEX
ZADD x 1 a 2 b ; ZADD y 10 b 20 c ; ZUNION 2 x y WITHSCORES ; ZINTER 2 x y WITHSCORES ; ZDIFF 2 x y ; ZUNIONSTORE u 2 x y WEIGHTS 2 1 AGGREGATE MAX ; ZRANGE u 0 -1 WITHSCORES ; ZINTERSTORE i 2 x y ; ZRANGESTORE r u 0 1 ; ZRANDMEMBER nope ; ZMPOP 1 u MIN ; BZPOPMAX u 0.01 ; BZMPOP 0.01 1 u MIN
SET a x ; LPUSH a 1 ; HSET a b c ; SADD a 1 ; ZADD a 1 1 ; GET a ; LPUSH l 1 ; GET l ; INCR l ; APPEND l x ; STRLEN l ; SET l ok ; GET l
XADD s 1-1 a 1 ; XADD s 1-1 a 1 ; XADD s 0-0 a 1 ; XADD s 2 a 1 b 2 ; XLEN s ; XRANGE s - + ; XRANGE s (1-1 + ; XREVRANGE s + - COUNT 1 ; XREAD COUNT 5 STREAMS s 0 ; XREAD STREAMS s 99 ; XREAD BLOCK 5 STREAMS s $ ; XDEL s 1-1 ; XTRIM s MAXLEN 0 ; XLEN s ; XADD s MAXLEN 1 3-1 a 1 ; XADD s NOMKSTREAM 4-1 a 1 ; XADD nope NOMKSTREAM 4-1 a 1 ; XTRIM s MAXLEN ~ 100
XGROUP CREATE s g $ ; XGROUP CREATE s g $ MKSTREAM ; XGROUP CREATE s g $ ; XADD s 5-1 a 1 ; XADD s 6-1 a 1 ; XREADGROUP GROUP g c COUNT 1 STREAMS s > ; XPENDING s g ; XPENDING s g - + 10 c2 ; XACK s g 5-1 ; XACK s g 5-1 ; XREADGROUP GROUP g c STREAMS s 0 ; XREADGROUP GROUP g c STREAMS s > ; XREADGROUP GROUP nope c STREAMS s > ; XCLAIM s g d 0 6-1 JUSTID ; XAUTOCLAIM s g e 0 0 ; XINFO GROUPS s ; XGROUP DELCONSUMER s g e ; XGROUP DESTROY s g
MULTI ; SET a 1 ; INCR a ; EXEC ; MULTI ; SET a ; EXEC ; MULTI ; LPUSH a 1 ; SET b 2 ; EXEC ; GET b ; EXEC ; DISCARD ; MULTI ; MULTI ; DISCARD ; WATCH a ; SET a 5 ; MULTI ; SET a 6 ; EXEC ; GET a ; UNWATCH ; MULTI ; WATCH a ; EXEC ; MULTI ; NOPE ; EXEC
EVAL "return 1" 0 ; EVAL "return {1,2,{3,'x'}}" 0 ; EVAL "return redis.call('set',KEYS[1],ARGV[1])" 1 a v ; EVAL "return redis.call('get',KEYS[1])" 1 a ; EVAL "return redis.call('incr',KEYS[1])" 1 a ; EVAL "return redis.pcall('incr',KEYS[1])" 1 a ; EVAL "return redis.error_reply('MY error')" 0 ; EVAL "return redis.status_reply('FINE')" 0 ; EVAL "return 3.99" 0 ; EVAL "return true" 0 ; EVAL "return false" 0 ; EVAL "return nil" 0 ; EVAL "return {1,nil,3}" 0 ; EVAL "error('x')" 0
EVAL "return redis.call('nope')" 0 ; EVAL "return x" 0 ; EVAL "syntax error" 0 ; EVAL "return #ARGV" 0 a b ; EVAL "return tostring(redis.call('get','nope'))" 0 ; EVAL "return cjson.encode({a=1})" 0 ; EVAL "return cjson.decode('[1,2]')[2]" 0 ; EVAL "return cmsgpack.unpack(cmsgpack.pack({1,2}))" 0 ; EVAL "return redis.sha1hex('x')" 0 ; EVAL "return bit.band(7,3)" 0 ; EVAL "return struct.pack('>I',1)" 0 ; EVAL "return {redis.call('hgetall','nope')}" 0 ; EVAL "local t=redis.call('time') return #t" 0 ; EVAL "return 1" 2 a ; EVAL "return 1" x
SCRIPT LOAD "return ARGV[1]" ; EVALSHA 098e0f0d1448c0a81dafe820f66d460eb09263da 0 z ; EVALSHA ffffffffffffffffffffffffffffffffffffffff 0 ; SCRIPT EXISTS 098e0f0d1448c0a81dafe820f66d460eb09263da f ; SCRIPT FLUSH ; EVAL_RO "return redis.call('set','a','1')" 0 ; EVAL "redis.call('set','a',1) redis.call('expire','a',10) return redis.call('ttl','a')" 0
EVAL "local r = redis.pcall('lpush', 'a', 1) redis.call('set','a','x') r = redis.pcall('lpush','a',1) return r.err" 0 ; EVAL "redis.log(redis.LOG_WARNING,'x') return 1" 0 ; EVAL "x = 1" 0 ; EVAL "return math.floor(2.5)" 0 ; EVAL "return string.format('%.17g', 0.1)" 0 ; EVAL "return tonumber('12')" 0 ; EVAL "return {ok='fine'}" 0 ; EVAL "return {err='bad'}" 0 ; EVAL "return table.concat({1,2},',')" 0 ; EVAL "return type(redis.call('zscore','z','a'))" 0
SETBIT b 7 1 ; GETBIT b 7 ; BITCOUNT b ; BITPOS b 1 ; BITOP AND c b b ; BITFIELD b GET u8 0 ; BITCOUNT b 0 0 BYTE ; SETBIT b -1 1
PFADD p a b c ; PFCOUNT p ; PFADD p a ; PFMERGE q p ; PFCOUNT q ; GEOADD g 13.361389 38.115556 P 15.087269 37.502669 C ; GEODIST g P C ; GEOPOS g nope ; GEOSEARCH g FROMMEMBER P BYRADIUS 200 km ASC
PING ; PING x ; ECHO x ; SELECT 1 ; SET a 1 ; SELECT 0 ; EXISTS a ; SELECT 99 ; SELECT x ; GET a ; SELECT 1 ; MOVE a 2 ; DBSIZE ; FLUSHDB ; FLUSHALL ; RANDOMKEY ; KEYS * ; SCAN 0 ; SCAN 0 MATCH a* COUNT 10 TYPE string
NOPE ; GET ; GET a b ; get ; OBJECT ENCODING a ; SET a 1 ; OBJECT ENCODING a ; OBJECT REFCOUNT a ; CONFIG GET maxmemory-policy ; CONFIG SET maxmemory-policy noeviction ; CONFIG GET nope ; COMMAND COUNT ; CLIENT SETNAME x ; CLIENT GETNAME ; CLIENT ID x ; CLIENT NOPE ; WAIT 0 0 ; DEBUG SLEEP 0 ; TIME x ; LASTSAVE x ; ACL WHOAMI ; MEMORY USAGE nope ; AUTH x ; RESET
SUBSCRIBE c ; GET a ; PING ; UNSUBSCRIBE c
PUBLISH c x ; PUBSUB CHANNELS ; PUBSUB NUMSUB c ; PUBSUB NUMPAT ; SPUBLISH c x
RPUSH l 3 1 2 ; SORT l ; SORT l DESC LIMIT 0 2 ; SORT l ALPHA ; SORT l BY nosort ; SORT l STORE m ; LRANGE m 0 -1 ; RPUSH l x ; SORT l ; SORT_RO l ALPHA ; DUMP nope ; LCS a b
SET lock t NX PX 1000 ; SET lock u NX PX 1000 ; EVAL "if redis.call('get',KEYS[1]) == ARGV[1] then return redis.call('del',KEYS[1]) else return 0 end" 1 lock u ; EVAL "if redis.call('get',KEYS[1]) == ARGV[1] then return redis.call('pexpire',KEYS[1],ARGV[2]) else return 0 end" 1 lock t 5000 ; EVAL "if redis.call('get',KEYS[1]) == ARGV[1] then return redis.call('del',KEYS[1]) else return 0 end" 1 lock t
`
  .trim()
  .split('\n')
  .map((line) =>
    line
      .split(' ; ')
      .map((command) => command.match(/"[^"]*"|\S+/g).map((word) => word.replace(/^"(.*)"$/, '$1'))),
  );
