package barnabas.testkit;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Resolves host names for this module's tests: the system's names, and [#SLOW], whose lookup
/// blocks until a test releases it.
public final class SlowNames extends InetAddressResolverProvider {
  static final String SLOW = "slow.test";

  /// What the lookup finds
  static final CompletableFuture<InetAddress> FOUND = new CompletableFuture<>();

  @Override
  public InetAddressResolver get(Configuration configuration) {
    InetAddressResolver system = configuration.builtinResolver();
    return new InetAddressResolver() {
      @Override
      public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
          throws UnknownHostException {
        return host.equals(SLOW) ? Stream.of(FOUND.join()) : system.lookupByName(host, policy);
      }

      @Override
      public String lookupByAddress(byte[] address) throws UnknownHostException {
        return system.lookupByAddress(address);
      }
    };
  }

  @Override
  public String name() {
    return "slow names";
  }
}
