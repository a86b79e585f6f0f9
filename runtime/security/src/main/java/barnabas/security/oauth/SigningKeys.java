package barnabas.security.oauth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.security.Key;
import java.security.interfaces.RSAPublicKey;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A snapshot of a provider's public keys (RFC 7517). Only these are used to verify a token, never
/// keys or URLs from its header.
///
/// @param unreadable the errors of keys that were skipped, by key id
record SigningKeys(JWKSet set, Map<String, String> unreadable) {
  static final SigningKeys NONE = new SigningKeys(new JWKSet(), Map.of());

  /// No HMAC: anyone who knows a public key could use it as the shared secret.
  private static final Pattern ALGORITHM = Pattern.compile("(RS|PS|ES)(256|384|512)");

  private static final List<String> PUBLIC_KEY_TYPES = List.of("RSA", "EC", "OKP");

  /// RFC 7518, section 3.3.
  private static final int RSA_BITS_MIN = 2048;

  static SigningKeys read(Endpoint endpoint) throws IOException {
    String text = endpoint.read();
    try {
      return parse(text);
    } catch (ParseException | RuntimeException e) {
      throw new IOException(endpoint + " is not a JSON Web Key Set: " + e.getMessage(), e);
    }
  }

  static boolean accepts(JWSAlgorithm algorithm) {
    return ALGORITHM.matcher(algorithm.getName()).matches();
  }

  /// Why the token does not count as signed, for the operator; null if it does.
  @Nullable String fault(SignedJWT token) {
    JWSHeader header = token.getHeader();
    String id = Objects.toString(header.getKeyID(), "");
    String key = header.getAlgorithm() + " key '" + id + "'";
    String fault =
        unreadable.containsKey(id)
            ? "the provider's " + key + " can't be read: " + unreadable.get(id)
            : "the provider has no " + key;
    // The library would also insist on a certificate's thumbprint, which keys need not have.
    JWSHeader wanted =
        new JWSHeader.Builder(header.getAlgorithm()).keyID(header.getKeyID()).build();
    try {
      var selector =
          new JWSVerificationKeySelector<>(
              header.getAlgorithm(), new ImmutableJWKSet<>(verifying()));
      for (Key candidate : selector.selectJWSKeys(wanted, null)) {
        if (isWeak(candidate)) {
          fault = "the provider's " + key + " has fewer than " + RSA_BITS_MIN + " bits";
        } else if (token.verify(
            new DefaultJWSVerifierFactory().createJWSVerifier(header, candidate))) {
          return null;
        } else {
          fault = "the token's signature is not that of the provider's " + key;
        }
      }
      return fault;
    } catch (JOSEException e) {
      return "the provider's " + key + " can't be used: " + e.getMessage();
    }
  }

  /// The ids of the keys.
  @Override
  public String toString() {
    return set.getKeys().stream().map(JWK::getKeyID).toList().toString().replaceAll("[^ -~]", "?");
  }

  /// Key by key: the library's set would drop a key that it can't read, without the reason. Keys of
  /// unknown types are ignored (RFC 7517, section 5), and so are secret keys.
  private static SigningKeys parse(String text) throws ParseException {
    Map<String, Object>[] members =
        JSONObjectUtils.getJSONObjectArray(JSONObjectUtils.parse(text), "keys");
    if (members == null) {
      throw new ParseException("it has no member 'keys'", 0);
    }
    var keys = new ArrayList<JWK>();
    var unreadable = new TreeMap<String, String>();
    for (Map<String, Object> member : members) {
      try {
        if (!(member.get("kty") instanceof String type) || PUBLIC_KEY_TYPES.contains(type)) {
          keys.add(JWK.parse(member).toPublicJWK());
        }
      } catch (ParseException | RuntimeException e) {
        unreadable.put(Objects.toString(member.get("kid"), ""), String.valueOf(e.getMessage()));
      }
    }
    if (keys.isEmpty() && !unreadable.isEmpty()) {
      throw new ParseException(unreadable.firstEntry().getValue(), 0);
    }
    return new SigningKeys(new JWKSet(keys), unreadable);
  }

  /// The library's selector checks `use`, but not `key_ops` (RFC 7517, section 4.3).
  private JWKSet verifying() {
    return new JWKSet(
        set.getKeys().stream()
            .filter(
                key ->
                    key.getKeyOperations() == null
                        || key.getKeyOperations().contains(KeyOperation.VERIFY))
            .toList());
  }

  private static boolean isWeak(Key key) {
    return key instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() < RSA_BITS_MIN;
  }
}
