/// PostgreSQL's protocol 3.0 for reads, and as much of its catalogue as clients ask for.
@org.jspecify.annotations.NullMarked
package barnabas.sql.postgres;
