/// The SQL server, as the broker runs it. `SqlSupervisor` decides when it runs, `SqlProgram` starts
/// it, and `Questions` answers what it asks about logins and rights. No class of it is loaded
/// before `sql.node` names this broker.
@org.jspecify.annotations.NullMarked
package barnabas.host.sql;
