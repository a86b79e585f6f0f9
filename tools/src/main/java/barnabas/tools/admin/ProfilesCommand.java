package barnabas.tools.admin;

import barnabas.admin.text.ToolFailure;
import barnabas.client.ClientSettings;
import barnabas.security.pki.KeyFiles;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.MarksOutput;
import barnabas.tools.connection.Profiles;
import barnabas.tools.connection.PropertiesFile;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Saves, lists and removes [Profiles].
@Command(
    name = "profiles",
    addMethodSubcommands = false,
    description = "Saves a cluster's address and client properties under a name, for --profile.",
    footer = {
      "  ./barnabas profiles add staging -b kafka.example.com:9093 --command-config alice.properties",
      "  ./barnabas topics list --profile staging"
    })
public record ProfilesCommand(Terminal terminal) {
  @Command(
      description = "Saves the settings of this command's connection options, without connecting.",
      footer =
          "  ./barnabas profiles add staging -b kafka.example.com:9093 --command-config alice.properties")
  void add(
      @Parameters(paramLabel = "NAME", description = "The profile's name.") String name,
      @Option(names = "--replace", description = "Replace a profile of that name.") boolean replace,
      @Mixin ChangeOptions here)
      throws IOException {
    Profiles profiles = Profiles.ofUser();
    Path file = profiles.file(name);
    if (Files.exists(file) && !replace) {
      throw new ToolFailure("the profile " + name + " exists; give --replace");
    }
    var _ = here.settings(Map.of(), ClientSettings::of, _ -> List.of());
    SortedMap<String, String> settings = here.given();
    // A profile is used in any folder.
    settings.replaceAll(
        (key, value) ->
            key.endsWith(".location") && !value.isEmpty() && !value.contains("${")
                ? Path.of(value).toAbsolutePath().toString()
                : value);
    if (!here.dryRun) {
      Files.createDirectories(profiles.folder());
      KeyFiles.writeSecret(file, PropertiesFile.lines(settings));
    }
    terminal.println(
        "%s is %s, in %s".formatted(name, settings.get(ConnectionOptions.SERVERS), file));
  }

  @Command(description = "Lists the profiles.", footer = "  ./barnabas profiles list")
  void list(@Option(names = "--json", description = "As a JSON list.") boolean json) {
    Profiles profiles = Profiles.ofUser();
    var table = new Table("PROFILE", "BROKERS", "PROTOCOL");
    for (String name : profiles.names()) {
      Map<String, String> settings = PropertiesFile.read(profiles.file(name));
      table.add(
          name,
          settings.get(ConnectionOptions.SERVERS),
          settings.getOrDefault("security.protocol", "PLAINTEXT"));
    }
    table.print(terminal.out(), json, "no profiles; './barnabas profiles add' makes one");
  }

  @Command(description = "Removes a profile.", footer = "  ./barnabas profiles remove staging")
  void remove(
      @MarksOutput @Option(names = ChangeOptions.DRY_RUN, description = ChangeOptions.DRY_RUN_HELP)
          boolean dryRun,
      @Parameters(paramLabel = "NAME", description = "The profile's name.") String name)
      throws IOException {
    Path file = Profiles.ofUser().existing(name);
    if (!dryRun) {
      Files.delete(file);
    }
    terminal.println("removed " + name);
  }
}
