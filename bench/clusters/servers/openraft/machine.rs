//! The state machine. It is kept in memory, and restarts from its latest snapshot.
use crate::{disk, Stored, Types};
use openraft::storage::RaftStateMachine;
use openraft::{BasicNode, Entry, EntryPayload, LogId, RaftSnapshotBuilder, Snapshot, SnapshotMeta, StoredMembership};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::sync::{Arc, Mutex};
use std::{collections::BTreeMap, io::Cursor, path::PathBuf};
use tokio::{sync::watch, task::spawn_blocking};

type Membership = StoredMembership<u64, BasicNode>;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Command {
    Write { key: String, value: Value },
    Cas { key: String, from: Value, to: Value },
    Add(Value),
}

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct State {
    pub applied: Option<LogId<u64>>,
    pub registers: BTreeMap<String, Value>,
    pub set: Vec<Value>,
    membership: Membership,
    /// Covers all applied entries.
    hash: u64,
}

impl State {
    /// Returns false for a compare-and-set that does not match.
    fn apply(&mut self, entry: Entry<Types>) -> bool {
        self.applied = Some(entry.log_id);
        self.hash = disk::hash(self.hash, &serde_json::to_vec(&entry).unwrap());
        println!("applied {} hash {:016x}", entry.log_id.index, self.hash);
        match entry.payload {
            EntryPayload::Blank => {}
            EntryPayload::Membership(members) => self.membership = Membership::new(self.applied, members),
            EntryPayload::Normal(Command::Add(element)) => self.set.push(element),
            EntryPayload::Normal(Command::Write { key, value }) => _ = self.registers.insert(key, value),
            EntryPayload::Normal(Command::Cas { key, from, to }) => {
                if self.registers.get(&key).unwrap_or(&Value::Null) != &from {
                    return false;
                }
                self.registers.insert(key, to);
            }
        }
        true
    }

    fn to_snapshot(&self) -> Snapshot<Types> {
        let meta = SnapshotMeta {
            last_log_id: self.applied,
            last_membership: self.membership.clone(),
            snapshot_id: format!("{:016x}", self.hash),
        };
        Snapshot { meta, snapshot: Box::new(Cursor::new(serde_json::to_vec(self).unwrap())) }
    }
}

#[derive(Clone)]
pub struct Machine {
    pub state: Arc<Mutex<State>>,
    /// The snapshot's file. The lock orders a snapshot that is being built and one that is being installed.
    path: Arc<tokio::sync::Mutex<PathBuf>>,
    /// The contents of that file.
    saved: Arc<watch::Sender<State>>,
}

impl Machine {
    pub fn open(path: PathBuf) -> Machine {
        let state: State = disk::read(&path).map(|bytes| serde_json::from_slice(&bytes).unwrap()).unwrap_or_default();
        let saved = Arc::new(watch::Sender::new(state.clone()));
        Machine { state: Arc::new(state.into()), path: Arc::new(path.into()), saved }
    }

    /// Waits until a durable snapshot includes this entry.
    pub async fn wait_for_snapshot(&self, id: LogId<u64>) {
        self.saved.subscribe().wait_for(|saved| saved.applied >= Some(id)).await.unwrap();
    }

    /// Never replaces a newer snapshot.
    async fn save(&self, state: &State) {
        let locked_path = self.path.lock().await;
        if self.saved.borrow().applied < state.applied {
            let (path, bytes) = (locked_path.clone(), serde_json::to_vec(state).unwrap());
            spawn_blocking(move || disk::replace(&path, &bytes)).await.unwrap();
            self.saved.send_replace(state.clone());
        }
    }
}

impl RaftSnapshotBuilder<Types> for Machine {
    async fn build_snapshot(&mut self) -> Stored<Snapshot<Types>> {
        let state = self.state.lock().unwrap().clone();
        self.save(&state).await;
        Ok(state.to_snapshot())
    }
}

impl RaftStateMachine<Types> for Machine {
    type SnapshotBuilder = Machine;

    async fn applied_state(&mut self) -> Stored<(Option<LogId<u64>>, Membership)> {
        let state = self.state.lock().unwrap();
        Ok((state.applied, state.membership.clone()))
    }

    async fn apply<I: IntoIterator<Item = Entry<Types>> + Send>(&mut self, entries: I) -> Stored<Vec<bool>> {
        let mut state = self.state.lock().unwrap();
        Ok(entries.into_iter().map(|entry| state.apply(entry)).collect())
    }

    async fn get_snapshot_builder(&mut self) -> Machine {
        self.clone()
    }

    async fn get_current_snapshot(&mut self) -> Stored<Option<Snapshot<Types>>> {
        let saved = self.saved.borrow();
        Ok(saved.applied.map(|_| saved.to_snapshot()))
    }

    async fn begin_receiving_snapshot(&mut self) -> Stored<Box<Cursor<Vec<u8>>>> {
        Ok(Box::default())
    }

    async fn install_snapshot(&mut self, _: &SnapshotMeta<u64, BasicNode>, data: Box<Cursor<Vec<u8>>>) -> Stored<()> {
        let state: State = serde_json::from_slice(data.get_ref()).unwrap();
        self.save(&state).await;
        println!("installed a snapshot up to {}", state.applied.map_or(0, |id| id.index));
        *self.state.lock().unwrap() = state;
        Ok(())
    }
}
