%% escript node.escript ADDRESS: an Erlang node that evaluates one line per connection.
%%! -setcookie test -start_epmd false -erl_epmd_port 4370 +S 1 +SDio 2 +sbwt none +sbwtdcpu none +sbwtdio none
-mode(interpret).

main([Address]) ->
    {ok, _} = net_kernel:start(list_to_atom("db@" ++ Address), #{name_domain => longnames}),
    {ok, Listener} = gen_tcp:listen(8080, [{reuseaddr, true}, {active, false}, {packet, line}]),
    serve(Listener).

serve(Listener) ->
    {ok, Socket} = gen_tcp:accept(Listener),
    {ok, Line} = gen_tcp:recv(Socket, 0),
    {ok, Tokens, _} = erl_scan:string(Line),
    {ok, Expressions} = erl_parse:parse_exprs(Tokens),
    {value, Value, _} = erl_eval:exprs(Expressions, []),
    gen_tcp:send(Socket, io_lib:write(Value)),
    gen_tcp:close(Socket),
    serve(Listener).
