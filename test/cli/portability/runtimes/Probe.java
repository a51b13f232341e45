import java.io.File;
import java.nio.file.Files;

/** Prints what a Java program can learn about its surroundings. */
public class Probe {
  public static void main(String[] args) throws Exception {
    System.out.println("jvm");
    for (String name : "user.dir user.name user.home user.language java.io.tmpdir os.version".split(" "))
      System.out.println(System.getProperty(name).hashCode());
    for (File file : new File("data").listFiles()) {
      System.out.println(file.getCanonicalPath());
      System.out.println(file.lastModified());
      System.out.println(Files.getPosixFilePermissions(file.toPath()).size());
    }
    System.out.println(new Object().hashCode());
    System.out.println(Math.random());
    System.out.println(System.nanoTime());
  }
}
