package barnabas.metadata.command;

import static barnabas.wire.ErrorCode.INVALID_REQUEST;
import static barnabas.wire.ErrorCode.INVALID_UPDATE_VERSION;

import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.Features;
import barnabas.metadata.schema.Event;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Atomically changes the finalized levels of features.
///
/// @param validateOnly whether to validate the request without applying it
public record UpdateFeatures(List<Update> updates, boolean validateOnly)
    implements Command.WithVerdict {

  public UpdateFeatures {
    updates = List.copyOf(updates);
  }

  /// The requested change of one feature.
  ///
  /// @param level 0 to disable it
  public record Update(String feature, short level, Allowed allowed) {
    public Verdict invalid(String fault) {
      return refusal(INVALID_UPDATE_VERSION, fault);
    }

    private Verdict refusal(ErrorCode code, String fault) {
      return Verdict.of(
          code,
          "The update failed for all features since the following feature had an error: "
              + "Invalid update version %d for feature %s. %s",
          level,
          ConfigRange.shortened(feature),
          fault);
    }
  }

  /// The kinds of change that the request allows.
  public enum Allowed {
    /// Nothing that there is a name for.
    UNKNOWN,
    /// The level may only grow.
    UPGRADE,
    /// It may be lowered if nothing is lost by it.
    SAFE_DOWNGRADE,
    /// It may be lowered in any case.
    UNSAFE_DOWNGRADE;

    /// The constant with this Kafka code.
    public static Allowed of(byte code) {
      return code > 0 && code < values().length ? values()[code] : UNKNOWN;
    }
  }

  @Override
  public Decision<Verdict> decide(Situation situation) {
    SortedSet<String> named = new TreeSet<>();
    List<Event> events = new ArrayList<>();
    List<Note> notes = new ArrayList<>();
    for (Update update : updates) {
      if (!named.add(update.feature())) {
        return Decision.nothing(
            update.refusal(INVALID_REQUEST, "It is in the request more than once."));
      }
      String fault = fault(situation, update);
      if (fault != null) {
        return Decision.nothing(update.invalid(fault));
      }
      if (Features.level(situation.image(), update.feature()) != update.level()) {
        events.addAll(Features.set(situation.image(), update.feature(), update.level()));
        notes.add(
            Note.info(
                "%s was set to level %d by a client".formatted(update.feature(), update.level())));
      }
    }
    return validateOnly
        ? Decision.nothing(Verdict.NONE)
        : new Decision<>(events, Verdict.NONE, notes);
  }

  private static @Nullable String fault(Situation situation, Update update) {
    if (update.allowed() == Allowed.UNKNOWN) {
      return "The controller does not support the given upgrade type.";
    }
    if (update.level() < 0) {
      return "A feature version cannot be less than 0.";
    }
    short current = Features.level(situation.image(), update.feature());
    boolean takenAway = update.level() == 0 && current > 0;
    Features.Feature feature = Features.of(update.feature());
    int controller = situation.controllerId();
    if (feature == null) {
      return takenAway && update.allowed() != Allowed.UPGRADE
          ? null
          : "Local controller %d does not support this feature.".formatted(controller);
    }
    if (update.level() < feature.lowest() || update.level() > feature.highest()) {
      return "Local controller %d only supports versions %d-%d"
          .formatted(controller, feature.lowest(), feature.highest());
    }
    if (update.level() > 0 && Features.awaitsFinalize(situation.image(), feature)) {
      return "It is enabled by: barnabas cluster finalize";
    }
    for (Broker broker : situation.image().brokers().values()) {
      if (!Features.knows(broker.features(), feature.name(), update.level())) {
        return "Broker %d does not support this version.".formatted(broker.id());
      }
    }
    if (update.level() < current && feature.name().equals(Features.BARNABAS_VERSION)) {
      return "It can't be lowered: the metadata may hold events of its level.";
    }
    return update.level() < current && update.allowed() == Allowed.UPGRADE
        ? "Can't downgrade the version of this feature without setting the upgrade type to either"
            + " safe or unsafe downgrade."
        : null;
  }
}
