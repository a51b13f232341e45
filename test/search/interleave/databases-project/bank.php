<?php
// The service of bank.mjs, on SQLite in WAL mode. On the command line, it creates the database.
$isFixed = getenv('VERSION') === 'fixed';
try {
    $db = new PDO('sqlite:bank.db');
    if (PHP_SAPI === 'cli') {
        $unique = $isFixed ? 'unique' : '';
        $db->exec("pragma journal_mode = wal;
            create table users (id integer primary key, name text $unique);
            create table accounts (name text primary key, balance int);
            insert into accounts values ('ann', 100), ('bob', 0)");
    } elseif ($_SERVER['REQUEST_URI'] === '/users') {
        if (!$db->query("select * from users where name = 'ann'")->fetchAll())
            $db->exec("insert or ignore into users (name) values ('ann')");
    } else {
        if ($isFixed) $db->exec('begin immediate');
        $db->exec("update accounts set balance = balance - 10 where name = 'ann'");
        $db->exec("update accounts set balance = balance + 10 where name = 'bob'");
        if ($isFixed) $db->exec('commit');
    }
    http_response_code(204);
} catch (PDOException) {
    http_response_code(500);
}
