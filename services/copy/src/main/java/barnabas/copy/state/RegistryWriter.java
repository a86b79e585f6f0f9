package barnabas.copy.state;

import barnabas.schemas.store.Mode;
import barnabas.schemas.store.RegistryState;
import barnabas.schemas.store.SchemaContent;
import barnabas.schemas.store.Subject;
import barnabas.schemas.store.VersionKey;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds versions of another registry to the target's. The versions, configs and modes that the
/// target has stay as they are.
public interface RegistryWriter {
  /// The prefix of the subject that [#reserve] uses.
  String RESERVED = "_barnabas_reserved_";

  /// Why the cluster's registry can't be found; null if it can.
  @Nullable String whyAbsent();

  /// The conflicts of these versions and their references with the target.
  List<String> conflicts(RegistryState source, Collection<VersionKey> keys, RegistryState target);

  /// Adds these versions and their references.
  ///
  /// @return the conflicts; if there are any, nothing was written
  List<String> add(RegistryState source, Collection<VersionKey> keys, RegistryState target);

  /// Registers a schema as any client does.
  ///
  /// @return its id
  int register(Subject subject, SchemaContent content);

  /// Makes the registry give out only higher ids.
  void reserve(int id);

  /// Whether a registry has a version with this id.
  static boolean hasId(RegistryState state, VersionKey key, int id) {
    var version = state.versions().find(key);
    return version != null && version.id() == id;
  }

  /// Whether a merge has left the registry in mode IMPORT, perhaps without the configs of its last
  /// subjects.
  static boolean wasInterrupted(RegistryState target) {
    return target.modes().get(Subject.parse("")) == Mode.IMPORT;
  }
}
