//! Requests of clients and peers. A client gets `value`, `rejected` (no effect) or `error` (unknown outcome).
use crate::{network::Connection, Command, Machine, Types};
use openraft::{BasicNode, ChangeMembers, Raft, ServerState};
use serde::Deserialize;
use serde_json::{from_value, json, Value};
use std::{collections::BTreeSet, io, time::Duration};
use tokio::{net::TcpStream, time::timeout};

type Response = Result<Value, Box<dyn std::error::Error + Send + Sync>>;

#[derive(Default, Deserialize)]
#[serde(default)]
struct Request {
    f: String,
    key: String,
    value: Value,
    /// The ID that a peer expects at this address.
    to: Option<u64>,
}

#[derive(Clone)]
pub struct Server {
    pub id: u64,
    pub raft: Raft<Types>,
    pub machine: Machine,
}

impl Server {
    pub async fn serve(self, socket: TcpStream) -> io::Result<()> {
        let mut connection = Connection::new(socket);
        loop {
            let request = from_value(connection.receive().await?)?;
            let response = timeout(Duration::from_secs(10), self.handle(request))
                .await
                .unwrap_or_else(|elapsed| Err(elapsed.into()))
                .unwrap_or_else(|error| json!({ "error": error.to_string() }));
            connection.send("HTTP/1.1 200 OK", response).await?;
        }
    }

    async fn handle(&self, Request { f, key, value, to }: Request) -> Response {
        let raft = &self.raft;
        match f.as_str() {
            _ if to.is_some_and(|id| id != self.id) => Ok(json!({ "rejected": "another node" })),
            "append-entries" => Ok(json!(raft.append_entries(from_value(value)?).await)),
            "vote" => Ok(json!(raft.vote(from_value(value)?).await)),
            "install-snapshot" => Ok(json!(raft.install_snapshot(from_value(value)?).await)),

            "status" => Ok(json!({ "value": self.status() })),
            "snapshot" => Ok(json!({ "value": raft.trigger().snapshot().await? })),
            // openraft limits the index to that of the latest snapshot.
            "purge" => Ok(json!({ "value": raft.trigger().purge_log(u64::MAX / 2).await? })),
            "elect" => Ok(json!({ "value": raft.trigger().elect().await? })),

            _ if !self.leads() => Ok(json!({ "rejected": "not the leader", "leader": self.status()["leader"] })),
            "read" => self.read(|| json!(self.machine.state.lock().unwrap().registers.get(&key))).await,
            "elements" => self.read(|| json!(self.machine.state.lock().unwrap().set)).await,
            "leader-status" => self.read(|| self.status()).await,
            "write" => self.write(Command::Write { key, value }).await,
            "cas" => self.write(Command::Cas { key, from: value[0].clone(), to: value[1].clone() }).await,
            "add" => self.write(Command::Add(value)).await,
            "join" => self.join(&key, from_value(value)?).await,
            "leave" => self.leave(&key).await,
            _ => Ok(json!({ "rejected": "unknown request" })),
        }
    }

    fn leads(&self) -> bool {
        self.raft.metrics().borrow().state == ServerState::Leader
    }

    fn status(&self) -> Value {
        let metrics = self.raft.metrics().borrow().clone();
        let leader = metrics.current_leader.and_then(|id| metrics.membership_config.membership().get_node(&id));
        json!({
            "id": self.id,
            "leads": self.leads(),
            "leader": leader.map(|node| &node.addr),
            "applied": self.machine.state.lock().unwrap().applied.map(|id| id.index),
            "purged": metrics.purged.map(|id| id.index),
        })
    }

    async fn read(&self, query: impl FnOnce() -> Value) -> Response {
        self.raft.ensure_linearizable().await?;
        Ok(json!({ "value": query() }))
    }

    /// `ForwardToLeader` is an error and not a rejection, because openraft also returns it for an appended entry.
    async fn write(&self, command: Command) -> Response {
        let took_effect = self.raft.client_write(command).await?.data;
        Ok(if took_effect { json!({ "value": null }) } else { json!({ "rejected": "mismatch" }) })
    }

    async fn join(&self, address: &str, id: u64) -> Response {
        self.raft.add_learner(id, BasicNode::new(address), true).await?;
        self.raft.change_membership(ChangeMembers::AddVoterIds([id].into()), false).await?;
        Ok(json!({ "value": null }))
    }

    async fn leave(&self, address: &str) -> Response {
        let members = self.raft.metrics().borrow().membership_config.clone();
        let ids: BTreeSet<u64> = members.nodes().filter(|(_, node)| node.addr == address).map(|(id, _)| *id).collect();
        let changed = self.raft.change_membership(ChangeMembers::RemoveVoters(ids.clone()), false).await?;
        // The node may be a learner, or the metrics may have been out of date.
        if changed.membership.ok_or("no membership")?.nodes().any(|(_, node)| node.addr == address) {
            self.raft.change_membership(ChangeMembers::RemoveNodes(ids), false).await?;
            return Ok(json!({ "rejected": "the node may still be a member" }));
        }
        Ok(json!({ "value": null }))
    }
}
