package barnabas.schemas.protobuf;

import barnabas.schemas.format.Budget;
import barnabas.schemas.format.FieldPath;
import barnabas.schemas.format.Incompatibility;
import barnabas.schemas.format.Limits;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.Type;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One check that a reader's schema can parse a writer's messages. Messages are matched by name,
/// and fields by number. The imported messages that fields refer to are compared too, whatever
/// their names are.
final class ProtobufCompatibility {
  private final FileDescriptor readerFile;
  private final FileDescriptor writerFile;
  private final Queue<Pair> pending = new ArrayDeque<>();
  private final Set<Pair> seen = new HashSet<>();
  private final List<Incompatibility> problems = new ArrayList<>();
  private final Budget budget = new Budget(Limits.COMPARISONS_MAX, "comparisons");

  private record Pair(Descriptor reader, Descriptor writer) {}

  ProtobufCompatibility(FileDescriptor reader, FileDescriptor writer) {
    this.readerFile = reader;
    this.writerFile = writer;
  }

  List<Incompatibility> check() {
    if (!readerFile.getPackage().equals(writerFile.getPackage())) {
      report(
          "package",
          "PACKAGE_CHANGED",
          "the reader's package is \"%s\", and the writer's is \"%s\""
              .formatted(readerFile.getPackage(), writerFile.getPackage()));
    }
    try {
      match(writerFile.getMessageTypes(), readerFile::findMessageTypeByName);
      while (!pending.isEmpty()) {
        Pair pair = pending.remove();
        compare(pair.reader, pair.writer);
      }
    } catch (Budget.ExceededException e) {
      problems.add(FieldPath.root("package").exceeds(e));
    }
    return List.copyOf(problems);
  }

  private void match(List<Descriptor> written, Function<String, @Nullable Descriptor> read) {
    for (Descriptor writer : written) {
      if (!writer.getOptions().getMapEntry()) {
        Descriptor reader = read.apply(writer.getName());
        if (reader == null) {
          report(name(writer), "MESSAGE_REMOVED", "the reader lacks this message of the writer");
        } else {
          add(reader, writer);
          match(writer.getNestedTypes(), reader::findNestedTypeByName);
        }
      }
    }
  }

  private void add(Descriptor reader, Descriptor writer) {
    Pair pair = new Pair(reader, writer);
    if (seen.add(pair)) {
      pending.add(pair);
    }
  }

  private void compare(Descriptor reader, Descriptor writer) {
    budget.spend(1 + reader.getFields().size() + writer.getFields().size());
    for (FieldDescriptor read : reader.getFields()) {
      FieldDescriptor written = writer.findFieldByNumber(read.getNumber());
      if (read.isRequired() && (written == null || !written.isRequired())) {
        report(
            read,
            "REQUIRED_FIELD_ADDED",
            "the reader requires it, and the writer may leave it out");
      }
      if (written != null) {
        compareTypes(read, written, read);
      }
    }
    for (FieldDescriptor written : writer.getFields()) {
      if (written.isRequired() && reader.findFieldByNumber(written.getNumber()) == null) {
        report(
            written, "REQUIRED_FIELD_REMOVED", "the writer requires it, and the reader lacks it");
      }
    }
    reader.getRealOneofs().forEach(oneof -> checkMoves(oneof, writer));
    writer.getRealOneofs().forEach(oneof -> checkRemovals(reader, oneof));
  }

  /// @param field the reader's field to report, which for a key or value is the map
  private void compareTypes(FieldDescriptor read, FieldDescriptor written, FieldDescriptor field) {
    boolean messages = read.getType() == Type.MESSAGE && written.getType() == Type.MESSAGE;
    if (encoding(read) != encoding(written)) {
      boolean scalars = !read.toProto().hasTypeName() && !written.toProto().hasTypeName();
      reportTypes(
          field, scalars ? "FIELD_SCALAR_KIND_CHANGED" : "FIELD_KIND_CHANGED", read, written);
    } else if (read.isMapField() && written.isMapField()) {
      for (int i = 0; i < 2; i++) {
        FieldDescriptor part = read.getMessageType().getFields().get(i);
        FieldDescriptor writtenPart = written.getMessageType().getFields().get(i);
        compareTypes(part, writtenPart, field);
      }
    } else if (messages && !correspond(read.getMessageType(), written.getMessageType())) {
      reportTypes(field, "FIELD_NAMED_TYPE_CHANGED", read, written);
    } else if (read.isRepeated() != written.isRepeated() && read.getLiteType().isPackable()) {
      // Protobuf's language guide calls this change unsafe in both directions.
      report(
          field,
          "FIELD_NUMERIC_LABEL_CHANGED",
          "only the %s repeats it, and repeated numbers may be packed"
              .formatted(read.isRepeated() ? "reader" : "writer"));
    } else if (written.isRepeated() && !read.isRepeated()) {
      report(
          field, "FIELD_LABEL_CHANGED", "only the writer repeats it, so the reader loses values");
    } else if (messages) {
      add(read.getMessageType(), written.getMessageType());
    }
  }

  private boolean correspond(Descriptor read, Descriptor written) {
    boolean imported = !read.getFile().equals(readerFile) && !written.getFile().equals(writerFile);
    // Well-known types with equal fields differ in meaning, such as Timestamp and Duration.
    boolean wellKnown =
        BuiltInFiles.contains(read.getFile().getName())
            && BuiltInFiles.contains(written.getFile().getName());
    return (imported && !wellKnown) || name(read).equals(name(written));
  }

  /// The reader keeps one field of a oneof, so the writer must not be able to set two of them.
  private void checkMoves(OneofDescriptor oneof, Descriptor writer) {
    List<FieldDescriptor> written =
        oneof.getFields().stream()
            .map(field -> writer.findFieldByNumber(field.getNumber()))
            .filter(Objects::nonNull)
            .toList();
    OneofDescriptor existing =
        written.stream()
            .map(FieldDescriptor::getRealContainingOneof)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    if (existing == null && written.size() > 1) {
      report(
          name(writer) + "." + oneof.getName(),
          "MULTIPLE_FIELDS_MOVED_TO_ONEOF",
          "the reader keeps one of %s, and the writer may set several"
              .formatted(written.stream().map(FieldDescriptor::getName).toList()));
    }
    for (FieldDescriptor field : written) {
      if (existing != null && !existing.equals(field.getRealContainingOneof())) {
        report(
            field,
            "FIELD_MOVED_TO_EXISTING_ONEOF",
            "the writer may set it together with another field of the reader's oneof "
                + oneof.getName());
      }
    }
  }

  /// A reader that still has the oneof would take an unknown field of it for no value.
  private void checkRemovals(Descriptor reader, OneofDescriptor oneof) {
    budget.spend(reader.getOneofs().size() / 8);
    boolean kept =
        reader.getRealOneofs().stream().anyMatch(each -> each.getName().equals(oneof.getName()))
            || oneof.getFields().stream()
                .map(field -> reader.findFieldByNumber(field.getNumber()))
                .anyMatch(field -> field != null && field.getRealContainingOneof() != null);
    for (FieldDescriptor field : oneof.getFields()) {
      if (kept && reader.findFieldByNumber(field.getNumber()) == null) {
        report(
            field,
            "ONEOF_FIELD_REMOVED",
            "the reader lacks this field of the writer's oneof " + oneof.getName());
      }
    }
  }

  /// One type for each set of types that can replace each other.
  private static Type encoding(FieldDescriptor field) {
    return switch (field.getType()) {
      case INT32, UINT32, INT64, UINT64, BOOL, ENUM -> Type.INT64;
      case SINT32, SINT64 -> Type.SINT64;
      case FIXED32, SFIXED32 -> Type.FIXED32;
      case FIXED64, SFIXED64 -> Type.FIXED64;
      case STRING, BYTES -> Type.BYTES;
      case FLOAT, DOUBLE, MESSAGE, GROUP -> field.getType();
    };
  }

  /// Without the package for the schemas' own messages, so that a new package is reported once.
  private String name(Descriptor message) {
    FileDescriptor file = message.getFile();
    boolean own = file.equals(readerFile) || file.equals(writerFile);
    boolean inPackage =
        own
            || (file.getPackage().equals(readerFile.getPackage())
                && file.getPackage().equals(writerFile.getPackage()));
    return inPackage && !file.getPackage().isEmpty()
        ? message.getFullName().substring(file.getPackage().length() + 1)
        : message.getFullName();
  }

  private void reportTypes(
      FieldDescriptor field, String rule, FieldDescriptor read, FieldDescriptor written) {
    report(
        field,
        rule,
        "the reader's %s cannot read the writer's %s in field number %d"
            .formatted(
                ProtoPrinter.typeName(read), ProtoPrinter.typeName(written), field.getNumber()));
  }

  private void report(FieldDescriptor field, String rule, String description) {
    report(name(field.getContainingType()) + "." + field.getName(), rule, description);
  }

  private void report(String path, String rule, String description) {
    if (problems.size() < Limits.INCOMPATIBILITIES_MAX) {
      problems.add(FieldPath.root(path).violates(rule, description));
    }
  }
}
