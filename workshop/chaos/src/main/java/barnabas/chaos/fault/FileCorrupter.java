package barnabas.chaos.fault;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// Corrupts the files of a broker that is down. Owned by the running test scenario.
public record FileCorrupter(Path data, SplittableRandom random) {
  /// The bits of one flip lie within so many consecutive bytes.
  public static final int FLIP_BYTES_MAX = 15;

  private static final int PAGE_BYTES = 4096;
  private static final String SEGMENT = ".log";

  /// Corrupts some files that recovery can rebuild.
  ///
  /// @return a description of each change
  public List<String> damageRebuildable(int count) throws IOException {
    List<Path> files = files(FileCorrupter::isRebuildable);
    List<String> done = new ArrayList<>();
    for (int i = 0; i < count && !files.isEmpty(); i++) {
      done.add(damage(files.remove(random.nextInt(files.size())), true));
    }
    return done;
  }

  /// Whether a file can be rebuilt from others.
  static boolean isRebuildable(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.endsWith(".blocks")
        || name.endsWith(".producers")
        || name.equals("epochs")
        || name.equals("compacted")
        || name.equals("checkpoint")
        || name.equals("clean-shutdown");
  }

  /// Whether a file has groups of the journal, or is a spare for them.
  public static boolean isJournalFile(Path file) {
    return file.endsWith(Path.of("journal", String.valueOf(file.getFileName())));
  }

  public static boolean isJournalHeader(Path file) {
    return file.endsWith("journal.ring");
  }

  /// The first offset of a segment's file, or -1 if it is none.
  public static long segmentBase(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.matches("\\d{20}\\.log")
        ? Long.parseLong(name.substring(0, name.length() - SEGMENT.length()))
        : -1;
  }

  /// Damages both copies of the journal's head.
  public String flipBothHeads(Path ring) throws IOException {
    return flip(ring, 0, 64) + "; " + flip(ring, PAGE_BYTES, PAGE_BYTES + 64);
  }

  /// The selection of files to corrupt.
  public interface Choice {
    boolean takes(Path file);
  }

  /// The broker's files that are not empty, in the order of their names.
  public List<Path> files(Choice choice) throws IOException {
    try (Stream<Path> all = Files.walk(data)) {
      return new ArrayList<>(
          all.filter(file -> Files.isRegularFile(file) && choice.takes(file))
              .filter(file -> file.toFile().length() > 0)
              .sorted()
              .toList());
    }
  }

  /// Flips some bits of a file, zeroes a page of it, truncates it or deletes it.
  ///
  /// @return a description of the corruption
  public String damage(Path file, boolean mayGo) throws IOException {
    return switch (random.nextInt(mayGo ? 5 : 4)) {
      case 0, 1 -> flip(file, 0, file.toFile().length());
      case 2 -> zero(file);
      case 3 -> cut(file);
      default -> delete(file);
    };
  }

  /// Flips one to three bits at a place from some byte on, before another.
  public String flip(Path file, long from, long to) throws IOException {
    long position = random.nextLong(from, to);
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      for (int bits = 1 + random.nextInt(3); bits > 0; bits--) {
        open.seek(position);
        int was = open.read();
        open.seek(position);
        open.write(was ^ 1 << random.nextInt(8));
        position = Math.min(to - 1, position + random.nextInt(FLIP_BYTES_MAX / 2 + 1));
      }
    }
    return "bits are flipped near byte " + position + " of " + data.relativize(file);
  }

  private String zero(Path file) throws IOException {
    long length = file.toFile().length();
    long position = random.nextLong(length) / PAGE_BYTES * PAGE_BYTES;
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.seek(position);
      open.write(new byte[(int) Math.min(PAGE_BYTES, length - position)]);
    }
    return "zeroed from byte " + position + " of " + data.relativize(file);
  }

  String cut(Path file) throws IOException {
    long length = random.nextLong(file.toFile().length());
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.setLength(length);
    }
    return data.relativize(file) + " is truncated to " + length + " bytes";
  }

  String delete(Path file) throws IOException {
    Files.delete(file);
    return data.relativize(file) + " is deleted";
  }
}
