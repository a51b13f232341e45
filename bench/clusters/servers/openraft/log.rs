//! A write-ahead log of the entries, the vote and the commit index. Each line is a checksum and a record in JSON.
use crate::{disk, Machine, Stored, Types};
use openraft::storage::{LogFlushed, RaftLogStorage};
use openraft::{Entry, LogId, LogIdOptionExt, LogState, RaftLogReader, Vote};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, Mutex};
use std::{collections::BTreeMap, fs::File, ops::RangeBounds, path::PathBuf};
use tokio::task::spawn_blocking;

#[derive(Serialize, Deserialize)]
enum Record {
    Entry(Entry<Types>),
    Vote(Option<Vote<u64>>),
    Committed(Option<LogId<u64>>),
    Purged(Option<LogId<u64>>),
    TruncatedFrom(u64),
}

fn encode(record: &Record) -> Vec<u8> {
    let json = serde_json::to_string(record).unwrap();
    format!("{:016x}{json}\n", disk::hash(0, json.as_bytes())).into_bytes()
}

/// Returns `None` for a torn line.
fn decode(line: &[u8]) -> Option<Record> {
    let (checksum, json) = line.split_at_checked(16)?;
    let is_intact = checksum == format!("{:016x}", disk::hash(0, json)).as_bytes();
    is_intact.then(|| serde_json::from_slice(json).unwrap())
}

#[derive(Default)]
struct Contents {
    entries: BTreeMap<u64, Entry<Types>>,
    vote: Option<Vote<u64>>,
    committed: Option<LogId<u64>>,
    purged: Option<LogId<u64>>,
}

impl Contents {
    fn apply(&mut self, record: Record) {
        match record {
            Record::Entry(entry) => _ = self.entries.insert(entry.log_id.index, entry),
            Record::Vote(vote) => self.vote = vote,
            Record::Committed(id) => self.committed = id,
            Record::TruncatedFrom(first) => self.entries.retain(|index, _| *index < first),
            Record::Purged(id) => {
                self.purged = id;
                self.entries.retain(|index, _| *index >= id.next_index());
            }
        }
    }

    fn last(&self) -> Option<LogId<u64>> {
        self.entries.values().next_back().map(|entry| entry.log_id).or(self.purged)
    }

    fn compacted(&self) -> Vec<u8> {
        let head = [Record::Vote(self.vote), Record::Committed(self.committed), Record::Purged(self.purged)];
        let entries = self.entries.values().cloned().map(Record::Entry);
        head.into_iter().chain(entries).flat_map(|record| encode(&record)).collect()
    }
}

pub struct Log {
    path: PathBuf,
    file: Arc<File>,
    contents: Arc<Mutex<Contents>>,
    machine: Machine,
}

impl Log {
    /// Drops a torn tail. Rewrites the rest and syncs the directory, which a killed process may not have done.
    pub fn open(path: PathBuf, machine: Machine) -> Log {
        let mut contents = Contents::default();
        for record in disk::read(&path).unwrap_or_default().split(|byte| *byte == b'\n').map_while(decode) {
            contents.apply(record);
        }
        let file = Arc::new(disk::replace(&path, &contents.compacted()));
        Log { path, file, contents: Arc::new(contents.into()), machine }
    }

    async fn write(&mut self, records: Vec<Record>) -> Stored<()> {
        let file = self.file.clone();
        let bytes: Vec<u8> = records.iter().flat_map(encode).collect();
        spawn_blocking(move || disk::append(&file, &bytes)).await.unwrap();
        let mut contents = self.contents.lock().unwrap();
        records.into_iter().for_each(|record| contents.apply(record));
        Ok(())
    }
}

pub struct Reader(Arc<Mutex<Contents>>);

impl RaftLogReader<Types> for Reader {
    async fn try_get_log_entries<R: RangeBounds<u64> + Send>(&mut self, range: R) -> Stored<Vec<Entry<Types>>> {
        Ok(self.0.lock().unwrap().entries.range(range).map(|(_, entry)| entry.clone()).collect())
    }
}

impl RaftLogReader<Types> for Log {
    async fn try_get_log_entries<R: RangeBounds<u64> + Send>(&mut self, range: R) -> Stored<Vec<Entry<Types>>> {
        let range = (range.start_bound().cloned(), range.end_bound().cloned());
        self.get_log_reader().await.try_get_log_entries(range).await
    }
}

impl RaftLogStorage<Types> for Log {
    type LogReader = Reader;

    async fn get_log_reader(&mut self) -> Reader {
        Reader(self.contents.clone())
    }

    async fn get_log_state(&mut self) -> Stored<LogState<Types>> {
        let contents = self.contents.lock().unwrap();
        Ok(LogState { last_purged_log_id: contents.purged, last_log_id: contents.last() })
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> Stored<()> {
        self.write(vec![Record::Vote(Some(*vote))]).await
    }

    async fn read_vote(&mut self) -> Stored<Option<Vote<u64>>> {
        Ok(self.contents.lock().unwrap().vote)
    }

    async fn save_committed(&mut self, id: Option<LogId<u64>>) -> Stored<()> {
        self.write(vec![Record::Committed(id)]).await
    }

    async fn read_committed(&mut self) -> Stored<Option<LogId<u64>>> {
        Ok(self.contents.lock().unwrap().committed)
    }

    /// Reports a gap but stores the entries, so that a test also sees the gap's effects.
    async fn append<I>(&mut self, entries: I, flushed: LogFlushed<Types>) -> Stored<()>
    where
        I: IntoIterator<Item = Entry<Types>> + Send,
    {
        let entries: Vec<_> = entries.into_iter().collect();
        let expected = self.contents.lock().unwrap().last().next_index();
        if let Some(first) = entries.first().filter(|first| first.log_id.index > expected) {
            println!("log gap: expected entry {expected}, got {}", first.log_id.index);
        }
        self.write(entries.into_iter().map(Record::Entry).collect()).await?;
        flushed.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, first: LogId<u64>) -> Stored<()> {
        self.write(vec![Record::TruncatedFrom(first.index)]).await
    }

    async fn purge(&mut self, last: LogId<u64>) -> Stored<()> {
        // openraft can purge while the snapshot that replaces these entries is still being installed.
        self.machine.wait_for_snapshot(last).await;
        self.contents.lock().unwrap().apply(Record::Purged(Some(last)));
        let (path, bytes) = (self.path.clone(), self.contents.lock().unwrap().compacted());
        self.file = Arc::new(spawn_blocking(move || disk::replace(&path, &bytes)).await.unwrap());
        println!("purged up to {}", last.index);
        Ok(())
    }
}
