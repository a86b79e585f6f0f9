import org.apache.spark.sql.SparkSession;

/// Runs each argument in Spark SQL, and prints its rows as one line of JSON.
public final class Statements {
  public static void main(String[] statements) {
    SparkSession spark = SparkSession.builder().getOrCreate();
    try {
      for (String each : statements) {
        System.out.println(spark.sql(each).toJSON().collectAsList());
      }
    } finally {
      spark.stop();
    }
  }
}
