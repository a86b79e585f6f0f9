package barnabas.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.auth.Audit;
import barnabas.auth.ClientMechanism;
import barnabas.auth.PlainClient;
import barnabas.auth.PlainServer;
import barnabas.auth.Principal;
import barnabas.auth.Scram;
import barnabas.auth.ScramUsers;
import barnabas.auth.UserIdentity;
import barnabas.link.DialCredentials;
import barnabas.link.Handshake;
import barnabas.link.Hello;
import barnabas.link.Links;
import barnabas.link.Login;
import barnabas.link.NodeAuthenticator;
import barnabas.link.NodeTrust;
import barnabas.link.Service;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.Writer;
import barnabas.world.ConnectionHandler;
import barnabas.world.Loop;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Supplier;

/// Fuzzes the handshake between nodes, on a plaintext and a SASL listener. Nothing may throw, the
/// SASL listener must open no link, and both must close a silent connection. Each input is sent
/// unchanged, and again with a length prefix before each part.
final class LinkTarget implements Target {
  private static final Network.Address ADDRESS = new Network.Address("node", 9093);
  private static final short MAGIC = (short) 0xBA4B;

  @Override
  public List<byte[]> seeds() {
    byte[] hello = encode(new Hello("cluster", 2, 1, (byte) 1, (short) 3, 0, List.of()));
    String scram = Scram.SHA_256.mechanism();
    return List.of(
        Inputs.framed(hello, new byte[8]),
        Inputs.join(List.of(hello, new byte[8])),
        Inputs.join(List.of(login(PlainServer.NAME, LoginTarget.PLAIN), hello)),
        Inputs.join(
            List.of(
                login(scram, LoginTarget.SCRAM_FIRST),
                login(scram, LoginTarget.scramFinal("x")),
                hello)));
  }

  @Override
  public boolean run(byte[] input) {
    List<byte[]> framed = Inputs.split(input).stream().map(Inputs::framed).toList();
    boolean answered = false;
    for (List<byte[]> pieces : List.of(framed, List.of(input))) {
      answered |= send(pieces, false);
      answered |= send(pieces, true);
    }
    return answered;
  }

  private static boolean send(List<byte[]> pieces, boolean secured) {
    SimWorld world = new SimWorld(1);
    listen(world.node(ADDRESS.host()), secured);
    RawConnection peer = new RawConnection(world, ADDRESS);
    for (byte[] piece : pieces) {
      peer.send(piece);
      world.runFor(200);
    }
    Invariants.require(peer.closesWithin(2 * Links.SILENT_MS_MAX), "a silent peer is disconnected");
    return peer.receive() != null;
  }

  private static void listen(SimNode machine, boolean secured) {
    Loop loop = machine.loop("loop");
    Links links = new Links(loop, machine.network(), 1);
    links.join("cluster");
    links.serve(
        Service.QUORUM,
        () -> {
          Invariants.require(!secured, "no link without authentication");
          return (link, message) -> link.send(out -> out.bytes(message, true));
        });
    Supplier<ConnectionHandler> handlers = secured ? gate(machine, links)::accept : links::accept;
    machine
        .network()
        .listen(
            loop,
            ADDRESS,
            List.of(loop),
            _ -> handlers.get(),
            Outcome.of(
                _ -> {},
                cause -> {
                  throw new UncheckedIOException(cause);
                }));
  }

  private static NodeAuthenticator gate(SimNode machine, Links links) {
    var own =
        new DialCredentials(
            null, new PlainClient(LoginTarget.USER, LoginTarget.PASSWORD), () -> null);
    return new NodeAuthenticator(
        links,
        new NodeAuthenticator.Listener("NODES", LoginTarget.SECURITY, own),
        new AllUsers(),
        new Audit(links.loop(), machine.meter()),
        new ClientMechanism.Context(
            links.loop(), machine.work(), machine.randomness(), ADDRESS.host()));
  }

  private static byte[] login(String mechanism, String token) {
    return encode(new Login(mechanism, UTF_8.encode(token), List.of()));
  }

  private static byte[] encode(Handshake step) {
    Writer out = new Writer();
    out.int16(MAGIC);
    step.write(out);
    return Inputs.bytes(out.toBuffer());
  }

  /// Treats every authenticated user as a node, so that only authentication keeps a client out.
  private static final class AllUsers implements NodeTrust {
    @Override
    public ScramUsers users() {
      return ScramUsers.none();
    }

    @Override
    public boolean isSuperUser(Principal principal) {
      return true;
    }

    @Override
    public boolean hasAcl(Principal principal, String host) {
      return true;
    }

    @Override
    public boolean allowsClusterAction(UserIdentity user, String host) {
      return true;
    }

    @Override
    public List<String> nodeHosts() {
      return List.of();
    }

    @Override
    public boolean refusesByDefault() {
      return false;
    }
  }
}
