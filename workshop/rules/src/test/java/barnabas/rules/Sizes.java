package barnabas.rules;

import barnabas.rules.SizeRule.Kind;
import barnabas.rules.SizeRule.Size;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/// Measures source files, their methods, and the product's packages.
final class Sizes {

  /// Files and methods are named by their paths from `root`.
  static List<Size> of(Path root, List<Path> sources) throws IOException {
    var sizes = new ArrayList<Size>();
    for (Path file : sources) {
      long lines = Sources.read(file).lines().count();
      sizes.add(new Size(Kind.FILE, root.relativize(file).toString(), lines));
    }
    sizes.addAll(ofMethods(root, sources));
    Sources.byPackage(sources)
        .forEach((name, files) -> sizes.add(new Size(Kind.PACKAGE, name, files.size())));
    return sizes;
  }

  private static List<Size> ofMethods(Path root, List<Path> sources) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    var sizes = new ArrayList<Size>();
    try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      var units = files.getJavaFileObjectsFromPaths(sources);
      var task =
          (JavacTask) compiler.getTask(null, files, null, List.of("-proc:none"), null, units);
      SourcePositions positions = Trees.instance(task).getSourcePositions();
      for (CompilationUnitTree unit : task.parse()) {
        Path file = root.relativize(Path.of(unit.getSourceFile().toUri()));
        unit.accept(new Methods(file, unit, positions), sizes);
      }
    }
    return sizes;
  }

  private static final class Methods extends TreeScanner<Void, List<Size>> {
    private final Path file;
    private final CompilationUnitTree unit;
    private final SourcePositions positions;

    Methods(Path file, CompilationUnitTree unit, SourcePositions positions) {
      this.file = file;
      this.unit = unit;
      this.positions = positions;
    }

    @Override
    public Void visitMethod(MethodTree method, List<Size> sizes) {
      long start = positions.getStartPosition(unit, method);
      long end = positions.getEndPosition(unit, method);
      if (start >= 0 && end >= 0) {
        long lines =
            unit.getLineMap().getLineNumber(end) - unit.getLineMap().getLineNumber(start) + 1;
        sizes.add(new Size(Kind.METHOD, file + "#" + method.getName(), lines));
      }
      return super.visitMethod(method, sizes);
    }
  }

  private Sizes() {}
}
