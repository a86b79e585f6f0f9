package barnabas.host.sql;

import barnabas.auth.UserIdentity;
import barnabas.broker.HttpAccess;
import barnabas.broker.HttpAccess.RequiredTopicPermission;
import barnabas.host.http.HttpGuard;
import barnabas.http.Credentials;
import barnabas.metadata.acl.Operation;
import barnabas.process.Message;
import barnabas.process.Message.Kind;
import barnabas.world.Certificate;
import barnabas.world.Network.Address;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Answers the SQL server's authentication and authorization requests using the broker's users and
/// ACLs. Callable on any thread.
record AuthRequests(HttpAccess access) {
  private static final int SUBJECT_FIELD = 6;
  private static final String API = "Sql";

  /// @param reply is called on the quorum's loop
  /// @return false if the message is not such a request
  boolean answer(Message question, Consumer<Message> reply) {
    if (question.kind() == Kind.LOGIN) {
      BiConsumer<HttpAccess.Verdict, String> then =
          (verdict, identity) -> reply.accept(verdict(question, verdict, identity));
      boolean audited = Boolean.parseBoolean(question.field(5));
      List<String> names = question.fields().subList(SUBJECT_FIELD, question.fields().size());
      Credentials given =
          names.isEmpty()
              ? Credentials.of(question.field(3), question.field(4))
              : Credentials.of(
                  new Certificate(names.getFirst(), names.subList(1, names.size()), List.of()));
      HttpGuard.ask(access, from(question), given, audited, then);
    } else if (question.kind() == Kind.RIGHT) {
      var need =
          new RequiredTopicPermission(
              API,
              Operation.valueOf(question.field(4)),
              question.field(5),
              Boolean.parseBoolean(question.field(6)));
      String principal = question.field(3);
      access.toTopic(
          from(question),
          UserIdentity.decode(principal),
          need,
          verdict -> reply.accept(verdict(question, verdict, principal)));
    } else if (question.kind() == Kind.CHANGED) {
      access.administered(from(question), question.field(2), API, question.field(3));
    } else {
      return false;
    }
    return true;
  }

  private static Address from(Message question) {
    return new Address(question.field(0), Integer.parseInt(question.field(1)));
  }

  private static Message verdict(Message question, HttpAccess.Verdict verdict, String principal) {
    return Message.of(Kind.VERDICT, question.field(2), verdict.name(), principal);
  }
}
