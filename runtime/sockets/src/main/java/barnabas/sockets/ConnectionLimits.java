package barnabas.sockets;

import java.net.InetAddress;
import java.util.Map;

/// The limits on the number of connections.
///
/// @param perAddressMax from one address
/// @param overrides replace `perAddressMax` for some addresses
/// @param totalMax in total
/// @param reserve additional connections for other nodes, once clients have reached the limits
/// @param perListenerMax by listener name, for listeners with their own limit
public record ConnectionLimits(
    int perAddressMax,
    Map<InetAddress, Integer> overrides,
    int totalMax,
    int reserve,
    Map<String, Integer> perListenerMax) {

  /// The defaults, suitable for a broker with untrusted clients.
  public static final int PER_ADDRESS_MAX = 1_000;

  public static final int TOTAL_MAX = 20_000;

  public ConnectionLimits {
    overrides = Map.copyOf(overrides);
    perListenerMax = Map.copyOf(perListenerMax);
  }

  public ConnectionLimits(int perAddressMax, int totalMax) {
    this(perAddressMax, Map.of(), totalMax, 0, Map.of());
  }

  /// The limits within the reserve. No single address can take all of it.
  ConnectionLimits ofReserve() {
    return new ConnectionLimits(reserve / 2, reserve);
  }

  /// How many there may be from an address.
  int from(InetAddress address) {
    return overrides.getOrDefault(address, perAddressMax);
  }
}
