package barnabas.sql.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.sql.type.Field;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import com.fasterxml.jackson.core.io.NumberInput;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads the most common records: a JSON object of numbers, booleans and strings without escapes.
/// Creating a parser costs more than reading such a record. It declines all other input, valid or
/// not, which [JsonReader] then reads. Thread-safe.
final class FlatJsonReader {
  private static final Set<SqlType> TYPES =
      Set.of(Simple.STRING, Simple.INTEGER, Simple.BIGINT, Simple.DOUBLE, Simple.BOOLEAN);
  private static final int RECORD_BYTES_MAX = 16 << 10;
  private static final int NAMES_MAX = 64;
  private static final int NAME_BYTES_MAX = 200;
  private static final int NUMBER_BYTES_MAX = 30;
  private static final int WHOLE_DIGITS_MAX = 18;
  private static final long ONES = 0x0101010101010101L;
  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
  private static final Object DECLINED = new Object();

  private final JsonReader reader;
  private final SqlType[] types;

  /// The names seen so far, in the order in which records usually have them. If two threads add one
  /// at once, one of them is added again later.
  private volatile Name[] names = {};

  @SuppressWarnings("ArrayRecordComponent")
  private record Name(byte[] bytes, JsonReader.Match match) {}

  /// @param reader matches names to the columns
  FlatJsonReader(List<Field> columns, JsonReader reader) {
    this.reader = reader;
    types = columns.stream().map(Field::type).toArray(SqlType[]::new);
  }

  static boolean supports(List<Field> columns) {
    return columns.size() <= NAMES_MAX
        && columns.stream().allMatch(it -> TYPES.contains(it.type()));
  }

  /// @return null if it declines
  @Nullable Object @Nullable [] read(ByteBuffer bytes) {
    if (!bytes.hasArray() || bytes.remaining() > RECORD_BYTES_MAX) {
      return null;
    }
    var in = new Cursor(bytes);
    @Nullable Object[] values = new Object[types.length];
    // As in JsonReader, a name with the exact letter case takes precedence.
    long settled = 0;
    int count = 0;
    boolean more = in.take('{');
    for (; more; more = in.take(',')) {
      JsonReader.Match match = name(in, count++);
      if (match == null || !in.take(':')) {
        return null;
      }
      int index = match.index();
      boolean wanted = index >= 0 && (match.exact() || (settled & (1L << index)) == 0);
      Object value = in.value(wanted ? types[index] : null);
      if (value == DECLINED) {
        return null;
      } else if (wanted) {
        values[index] = value;
        settled |= match.exact() ? 1L << index : 0;
      }
    }
    return count > 0 && in.take('}') && in.isAtEnd() ? values : null;
  }

  private JsonReader.@Nullable Match name(Cursor in, int likely) {
    if (!in.take('"')) {
      return null;
    }
    Name[] known = names;
    if (likely < known.length && in.takeString(known[likely].bytes)) {
      return known[likely].match;
    } else if (!in.string()) {
      return null;
    }
    for (Name name : known) {
      if (in.isToken(name.bytes)) {
        return name.match;
      }
    }
    if (known.length == NAMES_MAX || !in.ascii || in.tokenEnd - in.tokenStart > NAME_BYTES_MAX) {
      return null;
    }
    String text = in.token();
    Name[] more = Arrays.copyOf(known, known.length + 1);
    more[known.length] = new Name(text.getBytes(ISO_8859_1), reader.match(text));
    names = more;
    return more[known.length].match;
  }

  /// Whether eight bytes are ASCII without quotes, backslashes and control characters. A
  /// subtraction sets the high bit of a byte that is less than the subtrahend's.
  private static boolean isPlain(long word) {
    long quotes = (word ^ (ONES * '"')) - ONES;
    long backslashes = (word ^ (ONES * '\\')) - ONES;
    return ((word | (word - ONES * ' ') | quotes | backslashes) & (ONES << 7)) == 0;
  }

  /// A position in one record.
  private static final class Cursor {
    private final byte[] bytes;
    private final int end;
    private int at;
    private int tokenStart;
    private int tokenEnd;

    /// Whether the last string has only ASCII.
    private boolean ascii;

    Cursor(ByteBuffer buffer) {
      bytes = buffer.array();
      at = buffer.arrayOffset() + buffer.position();
      end = at + buffer.remaining();
    }

    /// Skips white space, and then the character if it is next.
    boolean take(char wanted) {
      return !isAtEnd() && takeHere(wanted);
    }

    /// Skips white space.
    boolean isAtEnd() {
      while (at < end
          && bytes[at] <= ' '
          && (bytes[at] == ' ' || bytes[at] == '\n' || bytes[at] == '\r' || bytes[at] == '\t')) {
        at++;
      }
      return at == end;
    }

    /// Makes the rest of a string the token.
    boolean string() {
      int next = at;
      while (next <= end - Long.BYTES && isPlain((long) WORD.get(bytes, next))) {
        next += Long.BYTES;
      }
      int bits = 0;
      for (; next < end && bytes[next] != '"'; next++) {
        bits |= bytes[next];
        if (bytes[next] == '\\' || Byte.toUnsignedInt(bytes[next]) < ' ') {
          return false;
        }
      }
      ascii = bits >= 0;
      tokenStart = at;
      tokenEnd = next;
      at = next;
      return takeHere('"');
    }

    /// Skips the rest of a string if it is this one, which has no quotes or escapes.
    boolean takeString(byte[] wanted) {
      int quote = at + wanted.length;
      if (quote >= end || bytes[quote] != '"') {
        return false;
      }
      for (int i = 0; i < wanted.length; i++) {
        if (bytes[at + i] != wanted[i]) {
          return false;
        }
      }
      at = quote + 1;
      return true;
    }

    boolean isToken(byte[] other) {
      return Arrays.equals(bytes, tokenStart, tokenEnd, other, 0, other.length);
    }

    /// For a token of ASCII.
    String token() {
      return new String(bytes, tokenStart, tokenEnd - tokenStart, ISO_8859_1);
    }

    /// @param type null to skip the value
    /// @return the value, or `DECLINED`
    @Nullable Object value(@Nullable SqlType type) {
      if (take('"')) {
        return (type == null || type == Simple.STRING) && string() ? text(type) : DECLINED;
      } else if (takeWord("null")) {
        return null;
      }
      boolean truth = takeWord("true");
      if (truth || takeWord("false")) {
        return type == null || type == Simple.BOOLEAN ? truth : DECLINED;
      }
      return number(type);
    }

    private @Nullable Object text(@Nullable SqlType type) {
      if (ascii) {
        return type == null ? null : token();
      }
      String text = new String(bytes, tokenStart, tokenEnd - tokenStart, UTF_8);
      return text.indexOf('\uFFFD') < 0 ? text : DECLINED;
    }

    private @Nullable Object number(@Nullable SqlType type) {
      tokenStart = at;
      boolean negative = takeHere('-');
      int first = at;
      long whole = digits();
      int digits = at - first;
      if (digits == 0 || digits > WHOLE_DIGITS_MAX || (digits > 1 && bytes[first] == '0')) {
        return DECLINED;
      } else if (takeHere('.')) {
        return fraction(type);
      }
      long number = negative ? -whole : whole;
      if (type == null || type == Simple.BIGINT) {
        return number;
      } else if (type == Simple.INTEGER && number == (int) number) {
        return (int) number;
      }
      return type == Simple.DOUBLE && !(negative && whole == 0)
          ? (Object) (double) number
          : DECLINED;
    }

    private @Nullable Object fraction(@Nullable SqlType type) {
      int first = at;
      digits();
      tokenEnd = at;
      if (at == first || at - tokenStart > NUMBER_BYTES_MAX) {
        return DECLINED;
      } else if (type == null) {
        return null;
      }
      return type == Simple.DOUBLE ? (Object) NumberInput.parseDouble(token(), true) : DECLINED;
    }

    /// @return their value, unless it overflows
    private long digits() {
      long value = 0;
      for (; at < end && bytes[at] >= '0' && bytes[at] <= '9'; at++) {
        value = 10 * value + bytes[at] - '0';
      }
      return value;
    }

    private boolean takeHere(char wanted) {
      boolean found = at < end && bytes[at] == wanted;
      at += found ? 1 : 0;
      return found;
    }

    private boolean takeWord(String word) {
      for (int i = 0; i < word.length(); i++) {
        if (at + i == end || bytes[at + i] != word.charAt(i)) {
          return false;
        }
      }
      at += word.length();
      return true;
    }
  }
}
