// A comment at the end of a line says whether it runs without arguments.
#include <cstdio>
#include <vector>

namespace kv {
template <typename T> struct Log {
  std::vector<T> entries;

  void append(T entry) {
    entries.push_back(entry); // ran
    std::fflush(stdout);
    if (entries.size() > 1) throw 1;
  }

  void truncate() {
    std::puts("truncate"); // never
    entries.clear();
    std::fflush(stderr); // never
  }
};

struct Store {
  virtual ~Store();
};
Store::~Store() {}
struct Disk : Store {};
} // namespace kv

int main(int count, char **) {
  kv::Disk disk;
  kv::Log<int> log;
  const auto write = [&](int entry) {
    std::printf("write %d\n", entry); // ran
    log.append(entry);
    std::fflush(stdin);
  };
  if (count > 5) log.truncate();
  try {
    for (int i = 0; i <= count; i++) write(i);
  } catch (int) {
    std::puts("full"); // ran
  } catch (...) {
    std::perror("unknown"); // never
  }
}
