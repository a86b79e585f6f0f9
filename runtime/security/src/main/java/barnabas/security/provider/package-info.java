/// What the mechanisms share that rely on an identity provider: an OAuth server, or a KDC.
@org.jspecify.annotations.NullMarked
package barnabas.security.provider;
