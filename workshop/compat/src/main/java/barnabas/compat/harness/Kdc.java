package barnabas.compat.harness;

import barnabas.harness.Folders;
import barnabas.harness.Node;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// An MIT Kerberos KDC with its own realm. It neither reads nor changes the machine's Kerberos
/// configuration.
public final class Kdc {
  static final String REALM = "COMPAT.TEST";

  private static final String CONFIGURATION =
      """
      [libdefaults]
        default_realm = %1$s
        dns_lookup_kdc = false
        dns_lookup_realm = false
        dns_uri_lookup = false
        udp_preference_limit = 1
      [kdcdefaults]
        kdc_listen = 127.0.0.1:%2$d
        kdc_tcp_listen = 127.0.0.1:%2$d
      [realms]
        %1$s = {
          kdc = 127.0.0.1:%2$d
          database_name = %3$s/principals
          key_stash_file = %3$s/stash
        }
      [logging]
        default = STDERR
      """;

  private final Path folder;

  /// Starts it, and makes it that of this JVM and of the programs of `AuthClient`.
  public Kdc() throws IOException {
    folder = Folders.temporary();
    int port = Ports.free();
    Files.writeString(configuration(), CONFIGURATION.formatted(REALM, port, folder));
    Program.mustRun(folder, command("kdb5_util create -s -P master-secret"));
    Node.serve(command("krb5kdc -n"), port);
    System.setProperty("java.security.krb5.conf", configuration().toString());
  }

  public Path configuration() {
    return folder.resolve("krb5.conf");
  }

  /// Adds a principal, and gives its keytab.
  public Path add(String name) {
    String keytab = name.replace('/', '-') + ".keytab";
    Program.mustRun(folder, command("kadmin.local addprinc -randkey " + name));
    Program.mustRun(folder, command("kadmin.local ktadd -k " + keytab + " " + name));
    return folder.resolve(keytab);
  }

  /// The value of `sasl.jaas.config`, for brokers and clients.
  public static String jaas(String name, String keytab) {
    return "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
        + " keyTab=\"%s\" principal=\"%s@%s\";".formatted(keytab, name, REALM);
  }

  private List<String> command(String line) {
    var command =
        new ArrayList<>(
            List.of(
                "env", "KRB5_CONFIG=" + configuration(), "KRB5_KDC_PROFILE=" + configuration()));
    command.addAll(List.of(("/usr/sbin/" + line).split(" ")));
    return command;
  }
}
