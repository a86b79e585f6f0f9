package barnabas.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.LogResidency;
import barnabas.log.SegmentedLog;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the dependencies between packages go in one direction, and that each package's
/// overview says where to start reading.
@Tag("slow")
class PackageOrderTest {
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^import (?:static )?(barnabas(?:\\.[a-z]\\w*)+)\\.[A-Z]");

  private static final Map<String, List<Path>> FILES = Sources.byPackage(Sources.java());

  @Test
  void everyPackageIsListed() {
    assertThat(FILES.keySet()).containsExactlyInAnyOrderElementsOf(Packages.IN_ORDER);
  }

  @Test
  void aClassUsesNoLaterPackage() {
    List<String> upwards = new ArrayList<>();
    for (JavaClass type : Packages.classes()) {
      assertThat(Packages.IN_ORDER).as(type.getName()).contains(type.getPackageName());
      for (Dependency use : type.getDirectDependenciesFromSelf()) {
        if (isLater(use.getTargetClass().getPackageName(), type.getPackageName())) {
          upwards.add(use.getDescription());
        }
      }
    }

    assertThat(upwards).isEmpty();
  }

  /// Class files do not show the use of constants, and the workshop is not on this class path.
  @Test
  void aFileImportsNoLaterPackage() {
    List<String> upwards = new ArrayList<>();
    FILES.forEach(
        (name, files) -> {
          for (Path file : files) {
            IMPORT
                .matcher(Sources.read(file))
                .results()
                .filter(imported -> isLater(imported.group(1), name))
                .forEach(imported -> upwards.add(file.getFileName() + ": " + imported.group(1)));
          }
        });

    assertThat(upwards).isEmpty();
  }

  @Test
  void everyPackageSaysWhereToStart() {
    assertThat(FILES.keySet()).filteredOn(name -> !info(name).contains("Start with ")).isEmpty();
  }

  @Test
  void everyPackageIsNullChecked() {
    assertThat(FILES.keySet()).filteredOn(name -> !info(name).contains("NullMarked")).isEmpty();
  }

  @Test
  void onlyTheLogModuleKnowsHowALogIsStored() {
    noClasses()
        .that()
        .resideOutsideOfPackage("barnabas.log..")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(SegmentedLog.class, LogResidency.class)
        .check(Packages.classes());
  }

  @Test
  void theProductDoesNotUseTheSimulator() {
    noClasses()
        .that()
        .resideOutsideOfPackages("barnabas.sim..", "barnabas.chaos..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("barnabas.sim..")
        .check(Packages.classes());
  }

  @Test
  void theConsoleAndTheAdminLibraryDoNotUseTheCommandLine() {
    noClasses()
        .that()
        .resideInAnyPackage("barnabas.console..", "barnabas.admin..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("barnabas.tools..")
        .check(Packages.classes());
  }

  /// The broker's start must load no Jetty, and the testkit's jar can't name its relocated classes.
  @Test
  void onlyItsAdapterAndSqlsStreamsUseJetty() {
    noClasses()
        .that()
        .resideOutsideOfPackages("barnabas.http.jetty", "barnabas.sql.rest")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("org.eclipse.jetty..", "barnabas.shaded.jetty..")
        .check(Packages.classes());
  }

  /// The two exceptions are added to a complete node from outside.
  @Test
  void theComponentsOfANodeDoNotUseTheNode() {
    noClasses()
        .that()
        .resideInAPackage("barnabas.broker")
        .and()
        .haveNameNotMatching(".*\\.(Node|Balancing|HttpAccess)(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("barnabas.broker.Node")
        .check(Packages.classes());
  }

  private static String info(String name) {
    Path file = FILES.get(name).getFirst().resolveSibling("package-info.java");
    return Sources.read(file).replaceAll("\\s*\\n/// ", " ");
  }

  private static boolean isLater(String used, String user) {
    return Packages.IN_ORDER.indexOf(used) > Packages.IN_ORDER.indexOf(user);
  }
}
