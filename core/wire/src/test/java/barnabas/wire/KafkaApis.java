package barnabas.wire;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.params.provider.EnumSource;

/// Gives a test each API that Apache Kafka has too.
@Retention(RetentionPolicy.RUNTIME)
@EnumSource(
    mode = EnumSource.Mode.EXCLUDE,
    names = {
      "DESCRIBE_NODE",
      "RESTART_NODE",
      "DESCRIBE_ACTIVITY",
      "DESCRIBE_QUEUE",
      "IMPORT_RECORDS",
      "PREPARE_BACKUP",
      "EXPORT_CREDENTIALS",
      "IMPORT_CREDENTIALS",
      "ADOPT_TOPIC",
      "TAKE_OVER_STORES",
      "DESCRIBE_STANDBY",
      "ALTER_STANDBY",
      "TAKE_STANDBY_POINT",
      "IMPORT_COMMITS"
    })
@interface KafkaApis {}
