/// The catalog, the files' place and the status of Iceberg tables (ADR 42). Start with
/// [CatalogLog].
@org.jspecify.annotations.NullMarked
package barnabas.tables.catalog;
