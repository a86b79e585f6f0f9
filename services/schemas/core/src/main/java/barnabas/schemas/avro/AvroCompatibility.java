package barnabas.schemas.avro;

import barnabas.schemas.format.Budget;
import barnabas.schemas.format.FieldPath;
import barnabas.schemas.format.Incompatibility;
import barnabas.schemas.format.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Type;
import org.apache.avro.SchemaCompatibility;
import org.jspecify.annotations.Nullable;

/// One check of Avro's rules for schema resolution.
///
/// [SchemaCompatibility] decides on names and on types that contain no others. This class descends
/// into the rest, because the library does not say which field within a union is at fault, and
/// repeats a problem for each path to it, of which there can be exponentially many.
final class AvroCompatibility {
  private static final Set<Type> CONTAINERS = Set.of(Type.RECORD, Type.ARRAY, Type.MAP, Type.UNION);

  private final Queue<Pair> pending = new ArrayDeque<>();
  private final Map<Schema, Set<Schema>> writersByReader = new IdentityHashMap<>();
  private final List<Incompatibility> problems = new ArrayList<>();
  private final Budget budget = new Budget(Limits.COMPARISONS_MAX, "comparisons");

  private record Pair(Schema reader, Schema writer, FieldPath path) {}

  List<Incompatibility> check(Schema reader, Schema writer) {
    FieldPath root = FieldPath.root(reader.isUnion() ? "union" : reader.getName());
    try {
      add(reader, writer, root);
      while (!pending.isEmpty() && problems.size() < Limits.INCOMPATIBILITIES_MAX) {
        Pair pair = pending.remove();
        compare(pair.reader, pair.writer, pair.path);
      }
    } catch (Budget.ExceededException e) {
      problems.add(root.exceeds(e));
    }
    return List.copyOf(problems);
  }

  private void add(Schema reader, Schema writer, FieldPath path) {
    budget.spend(1);
    if (writersByReader
        .computeIfAbsent(reader, _ -> Collections.newSetFromMap(new IdentityHashMap<>(2)))
        .add(writer)) {
      pending.add(new Pair(reader, writer, path));
    }
  }

  private void compare(Schema reader, Schema writer, FieldPath path) {
    if (writer.isUnion()) {
      writer.getTypes().forEach(branch -> add(reader, branch, path));
    } else if (reader.isUnion()) {
      Schema branch = branchFor(reader, writer);
      if (branch == null) {
        String description = "the reader's union has no branch for the writer's ";
        report(path, "MISSING_UNION_BRANCH", description + writer.getFullName());
      } else {
        add(branch, writer, path);
      }
    } else if (isLeaf(reader) && isLeaf(writer)) {
      compareLeaves(reader, writer).forEach(problem -> report(path, problem));
      compareDecimals(reader, writer, path);
    } else if (reader.getType() != writer.getType()) {
      report(path, "TYPE_MISMATCH", typeMismatch(reader, writer));
    } else if (reader.getType() == Type.ARRAY) {
      add(reader.getElementType(), writer.getElementType(), path.child("[]"));
    } else if (reader.getType() == Type.MAP) {
      add(reader.getValueType(), writer.getValueType(), path.child("[]"));
    } else {
      if (!namesMatch(reader, writer)) {
        report(path, "NAME_MISMATCH", nameMismatch(reader, writer));
      }
      reader.getFields().forEach(field -> compareField(field, writer, path.child(field.name())));
    }
  }

  private void compareField(Schema.Field field, Schema writer, FieldPath path) {
    budget.spend(1 + field.aliases().size());
    List<String> names = new ArrayList<>(List.of(field.name()));
    names.addAll(field.aliases());
    List<String> written =
        names.stream().distinct().filter(name -> writer.getField(name) != null).toList();
    if (written.size() > 1) {
      report(path, "NAME_MISMATCH", "the reader's field matches each of the writer's " + written);
    } else if (written.size() == 1) {
      add(field.schema(), writer.getField(written.getFirst()).schema(), path);
    } else if (!new AvroDefaults(budget).hasValidDefault(field)) {
      report(
          path,
          "READER_FIELD_MISSING_DEFAULT_VALUE",
          field.hasDefaultValue()
              ? "the writer lacks this field, and the reader's default does not match its type"
              : "the writer lacks this field, and the reader has no default for it");
    }
  }

  /// The library ignores logical types, and would read 12.30 as 1.230. The specification also
  /// forbids a higher precision, which changes no value, and which other registries accept.
  private void compareDecimals(Schema reader, Schema writer, FieldPath path) {
    if (reader.getLogicalType() instanceof LogicalTypes.Decimal read
        && writer.getLogicalType() instanceof LogicalTypes.Decimal written
        && (read.getScale() != written.getScale()
            || read.getPrecision() < written.getPrecision())) {
      report(
          path,
          "TYPE_MISMATCH",
          "the reader's decimal(%d, %d) cannot read the writer's decimal(%d, %d)"
              .formatted(
                  read.getPrecision(),
                  read.getScale(),
                  written.getPrecision(),
                  written.getScale()));
    }
  }

  /// The branch with the writer's name, or else the first that matches.
  private @Nullable Schema branchFor(Schema union, Schema writer) {
    Integer index = union.getIndexNamed(writer.getFullName());
    if (index != null) {
      return union.getTypes().get(index);
    }
    for (Schema branch : union.getTypes()) {
      budget.spend(1);
      boolean matches =
          AvroCodec.isNamed(branch) || AvroCodec.isNamed(writer)
              ? branch.getType() == writer.getType() && namesMatch(branch, writer)
              : isLeaf(branch) && isLeaf(writer) && compareLeaves(branch, writer).isEmpty();
      if (matches) {
        return branch;
      }
    }
    return null;
  }

  private boolean namesMatch(Schema reader, Schema writer) {
    budget.spend(reader.getAliases().size());
    return SchemaCompatibility.schemaNameEquals(reader, writer);
  }

  private List<SchemaCompatibility.Incompatibility> compareLeaves(Schema reader, Schema writer) {
    budget.spend(symbolCount(reader) + symbolCount(writer));
    return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer)
        .getResult()
        .getIncompatibilities();
  }

  private void report(FieldPath path, SchemaCompatibility.Incompatibility problem) {
    Schema reader = problem.getReaderFragment();
    Schema writer = problem.getWriterFragment();
    String description =
        switch (problem.getType()) {
          case NAME_MISMATCH -> nameMismatch(reader, writer);
          case FIXED_SIZE_MISMATCH ->
              "the reader's size is %d, and the writer's is %d"
                  .formatted(reader.getFixedSize(), writer.getFixedSize());
          case MISSING_ENUM_SYMBOLS ->
              "the reader's enum has no default, and lacks the writer's " + problem.getMessage();
          case TYPE_MISMATCH, MISSING_UNION_BRANCH, READER_FIELD_MISSING_DEFAULT_VALUE ->
              typeMismatch(reader, writer);
        };
    report(path, problem.getType().name(), description);
  }

  private void report(FieldPath path, String rule, String description) {
    if (problems.size() < Limits.INCOMPATIBILITIES_MAX) {
      problems.add(path.violates(rule, description));
    }
  }

  private static String typeMismatch(Schema reader, Schema writer) {
    return "the reader's %s cannot read the writer's %s"
        .formatted(reader.getFullName(), writer.getFullName());
  }

  private static String nameMismatch(Schema reader, Schema writer) {
    return "the reader's type is named %s, and has no alias for the writer's %s"
        .formatted(reader.getFullName(), writer.getFullName());
  }

  private static boolean isLeaf(Schema schema) {
    return !CONTAINERS.contains(schema.getType());
  }

  private static int symbolCount(Schema schema) {
    return schema.getType() == Type.ENUM ? schema.getEnumSymbols().size() : 0;
  }
}
