package barnabas.broker.api.telemetry;

import barnabas.broker.session.Attachment;
import barnabas.broker.session.Session;

/// The software that a client has named in ApiVersions, kept with its connection. Immutable.
public record ClientSoftware(String name, String version) implements Attachment {
  /// It is kept before the client has authenticated.
  private static final int CHARACTERS_MAX = 100;

  private static final ClientSoftware UNKNOWN = new ClientSoftware("unknown", "unknown");

  public ClientSoftware {
    name = name.substring(0, Math.min(name.length(), CHARACTERS_MAX));
    version = version.substring(0, Math.min(version.length(), CHARACTERS_MAX));
  }

  static ClientSoftware of(Session session) {
    ClientSoftware named = session.attachments().find(ClientSoftware.class);
    return named == null ? UNKNOWN : named;
  }

  @Override
  public void detached() {}

  @Override
  public void leave() {}

  @Override
  public boolean arrive(int loop) {
    return true;
  }
}
