package barnabas.sockets;

import java.net.InetAddress;
import java.util.Map;

/// How many connections there may be.
///
/// @param perAddressMax from one address
/// @param overrides what may come from some addresses, in place of `perAddressMax`
/// @param totalMax in all
/// @param reserve how many more there may be of other nodes, once clients have taken the rest
/// @param perListenerMax by the names of the listeners that have a limit of their own
public record ConnectionLimits(
    int perAddressMax,
    Map<InetAddress, Integer> overrides,
    int totalMax,
    int reserve,
    Map<String, Integer> perListenerMax) {

  /// Defaults of a broker that may face strangers.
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
