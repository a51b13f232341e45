//! Durable files. An I/O error ends the process, because the state of a file is unknown after a failed sync.
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;

fn or_exit<T>(result: io::Result<T>) -> T {
    result.unwrap_or_else(|error| {
        eprintln!("fatal I/O error: {error}");
        std::process::exit(1)
    })
}

/// Returns `None` if the file does not exist.
pub fn read(path: &Path) -> Option<Vec<u8>> {
    match fs::read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => None,
        result => Some(or_exit(result)),
    }
}

pub fn append(mut file: &File, bytes: &[u8]) {
    or_exit(file.write_all(bytes).and_then(|()| file.sync_data()));
}

/// Replaces a file atomically, and returns it for appending.
pub fn replace(path: &Path, bytes: &[u8]) -> File {
    let temporary = path.with_extension("tmp");
    let file = or_exit(File::create(&temporary));
    append(&file, bytes);
    or_exit(fs::rename(&temporary, path));
    or_exit(File::open(path.parent().unwrap()).and_then(|directory| directory.sync_all()));
    file
}

/// FNV-1a, continued from an earlier hash.
pub fn hash(earlier: u64, bytes: &[u8]) -> u64 {
    let step = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x100000001b3);
    bytes.iter().fold(earlier ^ 0xcbf29ce484222325, step)
}
