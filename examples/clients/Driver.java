import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.*;
import org.apache.zookeeper.*;

/** A set in ZooKeeper, with one session per client. Build it with: javac -proc:none -cp '/usr/share/java/*' Driver.java */
public class Driver {
  static final ObjectMapper JSON = new ObjectMapper();

  public static void main(String[] args) throws Exception {
    var sessions = new HashMap<Integer, ZooKeeper>();
    var closer = java.util.concurrent.Executors.newCachedThreadPool();
    for (var lines = new Scanner(System.in); lines.hasNextLine(); ) {
      var op = JSON.readTree(lines.nextLine());
      for (var closed : op.get("closed")) {
        var session = sessions.remove(closed.asInt());
        closer.submit(() -> session.close(0));
      }
      int id = op.get("id").asInt(), client = op.get("client").asInt();
      if (!sessions.containsKey(client)) sessions.put(client, new ZooKeeper(op.get("address").asText(), 10_000, event -> {}));
      var zk = sessions.get(client);
      if (op.get("f").asText().equals("add"))
        zk.create("/" + op.get("value"), null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT,
            (code, path, context, name) -> respond(id, code, op.get("value")), null);
      else // A write before the read makes it linearizable.
        zk.setData("/", null, -1, (written, root, unused, stat) -> zk.getChildren("/", false, (code, path, context, names) ->
            respond(id, written != 0 ? written : code,
                code != 0 ? null : names.stream().filter(name -> name.matches("\\d+")).map(Long::valueOf).toList()), null), null);
    }
    System.exit(0);
  }

  static void respond(int id, int code, Object value) {
    var response = code == 0
        ? Map.of("id", id, "type", "ok", "value", value)
        : Map.of("id", id, "type", "info", "error", KeeperException.Code.get(code).name());
    System.out.println(JSON.valueToTree(response).toString());
  }
}
