package barnabas.compat.answers;

import java.util.List;

/// Bytes that no client of the protocol should send: whether a broker answers them at all.
final class FrameQuestions {
  static List<Script> all() {
    return List.of(new Script("frames", FrameQuestions::frames));
  }

  /// Length, API, version, correlation id, client id and body, as far as there are any.
  private static final String FRAMES =
      """
      an unknown API          | 0000000b 00c8 0000 00000007 000161
      an API below 0          | 0000000b ffff 0000 00000007 000161
      an API between brokers  | 0000000b 0005 0000 00000007 000161
      a version too new       | 0000000b 0003 0063 00000007 000161
      a version below 0       | 0000000b 0003 ffff 00000007 000161
      no client id            | 0000000e 0003 0001 00000007 ffff 00000000
      bytes behind a request  | 00000012 0003 0001 00000007 000161 00000000 787878
      half a request          | 0000000d 0003 0001 00000007 000161 0000
      a billion topics        | 0000000f 0003 0001 00000007 000161 3b9aca00
      fewer topics than none  | 0000000f 0003 0001 00000007 000161 fffffffb
      a name that is no text  | 00000013 0003 0001 00000007 000161 00000001 0002fffe
      a name with a zero      | 00000014 0003 0001 00000007 000161 00000001 0003610062
      records, no answer asked| 0000002a 0000 0003 00000007 000161 ffff 0000 000003e8 00000001 000472656164 00000001 0000004d 00000001 78
      nothing                 | 00000000
      three bytes             | 00000003 616263
      a length below 0        | ffffffff
      two gigabytes           | 77359400 61
      HTTP                    | 474554202f20485454502f312e310d0a0d0a
      TLS                     | 160301020001
      """;

  private static void frames(Requester broker) {
    for (String line : FRAMES.lines().toList()) {
      String[] parts = line.split("\\|");
      broker.bytes(parts[0].strip(), parts[1].replace(" ", ""));
    }
  }

  private FrameQuestions() {}
}
