//! JSON over a minimal HTTP/1.1, and openraft's requests to other nodes.
use crate::Types;
use openraft::error::{InstallSnapshotError, NetworkError, RPCError, RaftError, RemoteError, Unreachable};
use openraft::network::{RPCOption, RaftNetwork, RaftNetworkFactory};
use openraft::{raft::*, BasicNode};
use serde::de::DeserializeOwned;
use serde_json::{json, Value};
use std::sync::{Arc, Mutex};
use std::{collections::BTreeMap, error::Error, io};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;

pub const PORT: u16 = 8080;

pub struct Connection(BufReader<TcpStream>);

impl Connection {
    pub fn new(socket: TcpStream) -> Connection {
        socket.set_nodelay(true).ok();
        Connection(BufReader::new(socket))
    }

    pub async fn send(&mut self, start_line: &str, body: Value) -> io::Result<()> {
        let body = body.to_string();
        let message = format!("{start_line}\r\ncontent-length: {}\r\n\r\n{body}", body.len());
        self.0.write_all(message.as_bytes()).await
    }

    pub async fn receive(&mut self) -> io::Result<Value> {
        let (mut line, mut length) = (String::new(), 0);
        while line != "\r\n" {
            line.clear();
            if self.0.read_line(&mut line).await? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
            if let Some(number) = line.to_lowercase().strip_prefix("content-length:") {
                length = number.trim().parse().map_err(io::Error::other)?;
            }
        }
        let mut body = vec![0; length];
        self.0.read_exact(&mut body).await?;
        Ok(serde_json::from_slice(&body)?)
    }
}

/// Idle connections by address. A cancelled call drops its connection, so no call reads another's response.
#[derive(Clone, Default)]
pub struct Pool(Arc<Mutex<BTreeMap<String, Vec<Connection>>>>);

impl RaftNetworkFactory<Types> for Pool {
    type Network = Peer;

    async fn new_client(&mut self, id: u64, node: &BasicNode) -> Peer {
        Peer { id, address: node.addr.clone(), pool: self.clone() }
    }
}

pub struct Peer {
    id: u64,
    address: String,
    pool: Pool,
}

type Rpc<T, E = RaftError<u64>> = Result<T, RPCError<u64, BasicNode, E>>;

impl Peer {
    async fn call<T: DeserializeOwned, E: Error + DeserializeOwned>(&self, f: &str, value: Value) -> Rpc<T, E> {
        let idle = self.pool.0.lock().unwrap().get_mut(&self.address).and_then(Vec::pop);
        let mut connection = match idle {
            Some(connection) => connection,
            None => {
                let socket = TcpStream::connect((self.address.as_str(), PORT)).await;
                Connection::new(socket.map_err(|error| Unreachable::new(&error))?)
            }
        };
        let request = json!({ "f": f, "to": self.id, "value": value });
        connection.send("POST / HTTP/1.1", request).await.map_err(|error| NetworkError::new(&error))?;
        let response = connection.receive().await.map_err(|error| NetworkError::new(&error))?;
        self.pool.0.lock().unwrap().entry(self.address.clone()).or_default().push(connection);
        // The rejection of a node with another ID is not a `Result`.
        let result: Result<T, E> = serde_json::from_value(response).map_err(|error| Unreachable::new(&error))?;
        result.map_err(|error| RemoteError::new(self.id, error).into())
    }
}

impl RaftNetwork<Types> for Peer {
    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Rpc<AppendEntriesResponse<u64>> {
        self.call("append-entries", json!(request)).await
    }

    async fn vote(&mut self, request: VoteRequest<u64>, _: RPCOption) -> Rpc<VoteResponse<u64>> {
        self.call("vote", json!(request)).await
    }

    async fn install_snapshot(
        &mut self,
        request: InstallSnapshotRequest<Types>,
        _: RPCOption,
    ) -> Rpc<InstallSnapshotResponse<u64>, RaftError<u64, InstallSnapshotError>> {
        self.call("install-snapshot", json!(request)).await
    }
}
