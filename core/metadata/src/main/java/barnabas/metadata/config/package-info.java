/// The catalogue of config keys with types, defaults and ranges, and the rules for topic names and
/// quota entities. The keys are listed in the resource `config.keys`.
///
/// Start with [ConfigCatalogue].
@org.jspecify.annotations.NullMarked
package barnabas.metadata.config;
