//! A linearizable key-value server on openraft 0.9.
//!
//!     kv self=ADDRESS data=DIRECTORY [founders=ADDRESS,...] [SETTING=NUMBER ...]
#![allow(unexpected_cfgs)] // in a macro of openraft 0.9.10
mod api;
mod disk;
mod log;
mod machine;
mod network;

use machine::{Command, Machine};
use openraft::{BasicNode, Config, Raft, SnapshotPolicy};
use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};
use std::{io::Cursor, path::Path, process::exit, sync::Arc};

// The response says whether the command took effect.
openraft::declare_raft_types!(pub Types: D = Command, R = bool);

type Stored<T> = Result<T, openraft::StorageError<u64>>;

fn argument(name: &str) -> Option<String> {
    std::env::args().find_map(|text| Some(text.strip_prefix(name)?.strip_prefix('=')?.to_string()))
}

fn config() -> Config {
    let setting = |name, default: u64| argument(name).map_or(default, |text| text.parse().expect(name));
    let heartbeat = setting("heartbeat", 100);
    let config = Config {
        heartbeat_interval: heartbeat,
        election_timeout_min: 3 * heartbeat,
        election_timeout_max: 6 * heartbeat,
        install_snapshot_timeout: 10 * heartbeat,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(setting("snapshot-every", 20)),
        max_in_snapshot_log_to_keep: setting("keep-logs", 5),
        max_payload_entries: setting("max-payload", 300),
        ..Config::default()
    };
    config.validate().unwrap()
}

/// A node that joins with an empty disk has forgotten its votes, so it takes a new ID.
fn node_id(path: &Path, founder_id: Option<u64>) -> u64 {
    if let Some(bytes) = disk::read(path) {
        return serde_json::from_slice(&bytes).unwrap();
    }
    let id = founder_id.unwrap_or_else(|| 100 + RandomState::new().hash_one(0) % 1_000_000_000);
    disk::replace(path, id.to_string().as_bytes());
    id
}

/// Logs each change of role or vote, and ends the process if openraft stops.
async fn watch(raft: Raft<Types>) {
    let mut metrics = raft.metrics();
    let mut logged = None;
    while metrics.changed().await.is_ok() {
        let now = metrics.borrow().clone();
        if let Err(error) = now.running_state {
            eprintln!("openraft stopped: {error}");
            break;
        }
        if logged.replace((now.state, now.vote)) != Some((now.state, now.vote)) {
            println!("{:?} with vote {}", now.state, now.vote);
        }
    }
    exit(1);
}

#[tokio::main(worker_threads = 2)]
async fn main() {
    // Otherwise a panic would end only its own task.
    let report = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        report(panic);
        exit(101)
    }));

    let address = argument("self").expect("self=ADDRESS is missing");
    let data = argument("data").expect("data=DIRECTORY is missing");
    let data = Path::new(&data);
    let founders: BTreeMap<u64, BasicNode> =
        argument("founders").map(|list| (1..).zip(list.split(',').map(BasicNode::new)).collect()).unwrap_or_default();
    let founder_id = founders.iter().find(|(_, node)| node.addr == address).map(|(id, _)| *id);
    let id = node_id(&data.join("id"), founder_id);

    let machine = Machine::open(data.join("snapshot"));
    let log = log::Log::open(data.join("log"), machine.clone());
    let peers = network::Pool::default();
    let raft = Raft::new(id, Arc::new(config()), peers, log, machine.clone()).await.unwrap();
    tokio::spawn(watch(raft.clone()));
    let listener = tokio::net::TcpListener::bind((address, network::PORT)).await.unwrap();
    if founder_id == Some(1) {
        // After a restart, openraft rejects this call.
        raft.initialize(founders).await.ok();
    }
    let server = api::Server { id, raft, machine };
    loop {
        if let Ok((socket, _)) = listener.accept().await {
            tokio::spawn(server.clone().serve(socket));
        }
    }
}
