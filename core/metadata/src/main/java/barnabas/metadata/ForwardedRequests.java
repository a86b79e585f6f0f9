package barnabas.metadata;

import static java.util.Objects.requireNonNull;

import barnabas.link.Callee;
import barnabas.link.Link;
import barnabas.metadata.command.ControllerRequest;
import barnabas.metadata.command.ReadIndex;
import barnabas.metadata.command.RegisterBroker;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.controller.ControllerRole;
import barnabas.metadata.controller.Reply;
import barnabas.metadata.image.Requester;
import barnabas.metadata.schema.ForwardAnswered;
import barnabas.metadata.schema.ForwardFailed;
import barnabas.metadata.schema.Forwarded;
import barnabas.metadata.schema.Forwarding;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Receives the controller requests that another node's [Forwarder] sends. Owned by the quorum's
/// loop.
final class ForwardedRequests implements Callee {
  private final ControllerRole role;

  /// The open links of each node, the oldest first.
  private final Map<Integer, List<Link>> links = new HashMap<>();

  ForwardedRequests(ControllerRole role) {
    this.role = role;
  }

  @Override
  public void opened(Link link) {
    links.computeIfAbsent(link.peerId(), _ -> new ArrayList<>()).add(link);
  }

  @Override
  public void closed(Link link, String reason) {
    if (links.get(link.peerId()) instanceof List<Link> open
        && open.remove(link)
        && open.isEmpty()) {
      links.remove(link.peerId());
    }
  }

  @Override
  public void called(Link link, Reader in, Answer back) {
    if (!(Forwarding.read(in) instanceof Forwarded forwarded)) {
      throw new MalformedMessageException("received a response instead of a request");
    }
    ControllerRequest<?> request = RequestCodec.decode(forwarded.requestId(), forwarded.request());
    // A second process with a node's id sends only these two, and must not disturb the first.
    if (!(request instanceof ReadIndex) && RegisterBroker.in(request) == null) {
      closeLinksBefore(link);
    }
    handle(request, forwarded, back);
  }

  /// A node repeats its requests on a new link. A delayed copy on the earlier link would undo the
  /// changes that were acknowledged since.
  private void closeLinksBefore(Link link) {
    List<Link> open = requireNonNull(links.get(link.peerId()));
    List.copyOf(open.subList(0, open.indexOf(link)))
        .forEach(earlier -> earlier.close("the node uses a newer link"));
  }

  private <A> void handle(ControllerRequest<A> request, Forwarded forwarded, Answer back) {
    Requester asker = RequestCodec.decodeRequester(forwarded.asker());
    Reply<A> reply =
        new Reply<>() {
          @Override
          public void answered(A answer, long index) {
            back.send(
                new ForwardAnswered(index, RequestCodec.encodeAnswer(request, answer))::write);
          }

          @Override
          public void failed(String reason, boolean inDoubt) {
            back.send(new ForwardFailed(reason, inDoubt)::write);
          }
        };
    if (forwarded.term() != role.term()) {
      // A copy that was held up must not undo what was changed since its repetition.
      reply.failed("the controller changed", false);
    } else if (RegisterBroker.in(request) != null && asker.nodeId() == role.self().nodeId()) {
      reply.answered(request.refused(Verdict.duplicateBroker(asker.nodeId())), 0);
    } else {
      role.handle(request, asker, forwarded.timeoutMs(), reply);
    }
  }
}
