#!/usr/bin/env escript
%% escript reproduce.escript STALE: node STALE (1 to 3) misses a commit. Run it in an empty directory.
%%! -name control@127.0.0.1 -hidden +S 1 +sbwt none
main([Number]) ->
    Nodes = [start(I) || I <- [1, 2, 3]],
    Stale = lists:nth(list_to_integer(Number), Nodes),
    [Writer, _] = Majority = Nodes -- [Stale],
    ok = rpc:call(Writer, mnesia, create_schema, [Nodes]),
    run(Nodes, start, []),
    {atomic, ok} = rpc:call(Writer, mnesia, create_table, [kv, [{disc_copies, Nodes}, {majority, true}]]),
    run(Nodes, sync_log, []),

    kill([Stale]),
    {atomic, ok} = rpc:call(Writer, mnesia, sync_transaction, [fun mnesia:write/1, [{kv, key, 42}]]),
    run(Majority, sync_log, []),

    kill(Majority),
    run([start(I) || I <- [1, 2, 3]], start, []),
    run(Nodes, wait_for_tables, [[kv], 20000]),
    [io:format("~s has ~p~n", [Node, rpc:call(Node, mnesia, dirty_read, [kv, key])]) || Node <- Nodes],
    kill(Nodes).

run(Nodes, Function, Args) -> [ok = rpc:call(Node, mnesia, Function, Args) || Node <- Nodes].

start(I) ->
    Args = ["+S", "1", "+sbwt", "none", "-setcookie", atom_to_list(erlang:get_cookie())],
    {ok, _, Node} = peer:start(#{name => lists:concat([n, I]), host => "127.0.0.1", args => Args}),
    Node.

%% The nodes are suspended first, so that none of them sees another exit.
kill(Nodes) ->
    Pids = string:join([rpc:call(Node, os, getpid, []) || Node <- Nodes], " "),
    os:cmd("kill -STOP " ++ Pids ++ "; kill -KILL " ++ Pids),
    timer:sleep(1000).
