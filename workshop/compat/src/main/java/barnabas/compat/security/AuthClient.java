package barnabas.compat.security;

import static barnabas.compat.harness.Scenarios.check;

import barnabas.compat.harness.Login;
import barnabas.compat.harness.Suite;
import barnabas.compat.harness.Suites;
import barnabas.harness.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The client libraries that run an [AuthCheck].
enum AuthClient {
  JAVA("kafka-clients", "S(asl|sl)AuthenticationException"),
  LIBRDKAFKA("librdkafka", "_AUTHENTICATION"),
  KAFKAJS("kafkajs", "SASLAuthenticationError|the current SASL state"),
  SARAMA("sarama", "Authentication failed|authenticating with SASL|invalid_token"),
  KAFKA_PYTHON("kafka-python", "Authentication(Failed)?Error|Error receiving reply");

  private final String title;
  private final Pattern refusal;

  /// @param refusal the client's message when authentication fails
  AuthClient(String title, String refusal) {
    this.title = title;
    this.refusal = Pattern.compile(refusal);
  }

  boolean has(String mechanism) {
    return !mechanism.equals("GSSAPI") || (this != KAFKAJS && this != SARAMA);
  }

  void completes(AuthCheck visit) {
    Program.Ended ended = attempt(visit);
    check(ended.code() == 0, ended.output());
  }

  void isNotLetIn(Login login) {
    Program.Ended ended = attempt(new AuthCheck(login, "forbidden", 0));
    check(
        ended.code() != 0 && refusal.matcher(ended.output()).find(),
        "no authentication error in " + ended);
  }

  Program.Ended attempt(AuthCheck visit) {
    return switch (this) {
      case JAVA -> JavaAuthCheck.attempt(visit);
      case LIBRDKAFKA -> run(visit, "python", "/usr/bin/python3 -B visit_confluent.py");
      case KAFKA_PYTHON -> run(visit, "python", "/usr/bin/python3 -B visit_kafka_python.py");
      case SARAMA ->
          run(
              visit,
              "go",
              "sh play.sh visit golang-github-shopify-sarama-dev " + visit.login().address());
      case KAFKAJS -> {
        Suites.kafkajs().preparation().ifPresent(Suite.Preparation::prepare);
        yield run(visit, "kafkajs", "node visit.mjs");
      }
    };
  }

  private static Program.Ended run(AuthCheck visit, String folder, String program) {
    var command = new ArrayList<>(List.of("env"));
    if (visit.login().mechanism().equals("GSSAPI")) {
      command.add("KRB5_CONFIG=" + System.getProperty("java.security.krb5.conf"));
      command.add("KRB5_CLIENT_KTNAME=" + visit.login().secret());
      command.add("KRB5CCNAME=MEMORY:visit");
    }
    command.addAll(List.of(program.split(" ")));
    return Program.run(Suites.CLIENTS.resolve(folder), visit.text(), command);
  }

  @Override
  public String toString() {
    return title;
  }
}
