/// The process that a broker starts for SQL: it joins service, engine and protocols, and has the
/// broker decide on logins and rights.
@org.jspecify.annotations.NullMarked
package barnabas.sql.server;
