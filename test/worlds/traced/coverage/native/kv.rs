// A comment at the end of a line says whether it runs without arguments.
use std::hint::black_box;
use std::task::{Context, Waker};

struct Log<T>(Vec<T>);

impl<T> Log<T> {
    fn append(&mut self, entry: T) {
        println!("append"); // ran
        self.0.push(entry);
        println!("appended"); // ran
    }

    fn truncate(&mut self) {
        eprintln!("truncate {}", self.0.len()); // never
        self.0.clear();
        eprintln!("truncated {}", self.0.capacity()); // never
    }
}

// The optimizer leaves nothing of the call that runs, and inlines the call that does not.
fn quorum(nodes: usize) -> usize {
    nodes / 2 + 1
}

async fn sync(count: usize) {
    println!("sync {count}"); // ran
    black_box(count);
    println!("synced"); // ran
}

fn main() {
    let count = std::env::args().count();
    let mut log = Log(Vec::new());
    log.append(quorum(3));
    if count > 5 {
        log.truncate();
        black_box(quorum(black_box(count)));
    }
    let _ = std::pin::pin!(sync(count)).poll(&mut Context::from_waker(Waker::noop()));
}
