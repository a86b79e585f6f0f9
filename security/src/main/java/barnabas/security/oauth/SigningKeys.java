package barnabas.security.oauth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.security.Key;
import java.security.interfaces.RSAPublicKey;
import java.text.ParseException;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The public keys of a provider at one time (RFC 7517). Only these verify a token: keys and URLs
/// in its header are never used.
record SigningKeys(JWKSet set) {
  static final SigningKeys NONE = new SigningKeys(new JWKSet());

  /// No HMAC: whoever knows a public key could use it as the shared secret.
  private static final Pattern ALGORITHM = Pattern.compile("(RS|PS|ES)(256|384|512)");

  /// RFC 7518, section 3.3.
  private static final int RSA_BITS_MIN = 2048;

  static SigningKeys read(Endpoint endpoint) throws IOException {
    String text = endpoint.read();
    try {
      return new SigningKeys(JWKSet.parse(text).toPublicJWKSet());
    } catch (ParseException | RuntimeException e) {
      throw new IOException(endpoint + " is no JSON Web Key Set: " + e.getMessage(), e);
    }
  }

  static boolean accepts(JWSAlgorithm algorithm) {
    return ALGORITHM.matcher(algorithm.getName()).matches();
  }

  /// Why the token does not count as signed, for the operator; null if it does.
  @Nullable String fault(SignedJWT token) {
    JWSHeader header = token.getHeader();
    String key = header.getAlgorithm() + " key '" + Objects.toString(header.getKeyID(), "") + "'";
    String fault = "the provider has no " + key;
    try {
      var selector =
          new JWSVerificationKeySelector<>(header.getAlgorithm(), new ImmutableJWKSet<>(set));
      for (Key candidate : selector.selectJWSKeys(header, null)) {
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

  private static boolean isWeak(Key key) {
    return key instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() < RSA_BITS_MIN;
  }
}
