import java.net.URI;
import java.net.http.*;
import java.util.*;
import java.util.concurrent.*;

/** Allocates and uses the network in threads, and computes for seconds without a system call. */
public class Work {
  public static void main(String[] args) throws Exception {
    var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    var request = HttpRequest.newBuilder(URI.create("http://api/")).build();
    Callable<Void> job = () -> {
      var numbers = new TreeSet<>(new Random().ints(50_000).boxed().toList());
      var body = client.send(request, HttpResponse.BodyHandlers.ofString()).body();
      System.out.println(Thread.currentThread().getName() + " " + numbers.first() + " " + body);
      return null;
    };
    var pool = Executors.newFixedThreadPool(4);
    for (var result : pool.invokeAll(Collections.nCopies(12, job))) result.get();
    pool.shutdown();
    long hash = new Object().hashCode();
    for (int i = 0; i < 100_000_000; i++) hash = hash * 31 + i;
    System.out.println("done " + hash + " " + System.nanoTime());
  }
}
