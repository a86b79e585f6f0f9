package barnabas.testkit;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// A JUnit extension that provides a broker to tests. Thread-safe.
///
/// - `@ExtendWith(BarnabasExtension.class)` on a class, or a static field with
///   `@RegisterExtension`: one broker for all tests of the class, [cleared][Barnabas#clear] after
///   each test.
/// - an instance field with `@RegisterExtension`: a new broker for each test.
///
/// A static field shared by several classes provides one broker to those that run at the same time.
/// It is closed after the last of them, and cleared whenever no test is using it.
///
/// Constructors, tests and lifecycle methods get the broker by declaring a [Barnabas] parameter.
///
/// ```java
/// @ExtendWith(BarnabasExtension.class)
/// class OrdersTest {
///   @Test
///   void ordersAreSent(Barnabas broker) { … }
/// }
/// ```
public final class BarnabasExtension
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        ParameterResolver {

  private final BarnabasBuilder builder;

  /// Classes and tests that have begun and not ended, by their unique ids: the broker lives as long
  /// as there are any.
  private final Set<String> users = new HashSet<>();

  /// Those whose data must not be cleared: running tests, and classes until their first test has
  /// ended, since a class's setup is meant for that test.
  private final Set<String> busy = new HashSet<>();

  private @Nullable Barnabas broker;

  /// Uses a default broker; `@ExtendWith` calls this.
  public BarnabasExtension() {
    this(Barnabas.builder());
  }

  /// For a broker with topics or settings, as a field with `@RegisterExtension`.
  public BarnabasExtension(BarnabasBuilder builder) {
    this.builder = builder;
  }

  /// The broker.
  ///
  /// @throws IllegalStateException outside of tests
  public synchronized Barnabas broker() {
    if (broker == null) {
      throw new IllegalStateException("the broker is available only while tests are running");
    }
    return broker;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    begin(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    begin(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    end(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    end(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Barnabas.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return broker();
  }

  private synchronized void begin(ExtensionContext context) {
    if (broker == null) {
      broker = builder.start();
    }
    users.add(context.getUniqueId());
    busy.add(context.getUniqueId());
  }

  /// Closes the broker after its last user, and clears it when no test needs its data.
  private synchronized void end(ExtensionContext context) {
    Barnabas used = broker;
    users.remove(context.getUniqueId());
    for (var each = Optional.of(context); each.isPresent(); each = each.get().getParent()) {
      busy.remove(each.get().getUniqueId());
    }
    if (used == null) {
      return;
    }
    if (users.isEmpty()) {
      broker = null;
      used.close();
    } else if (busy.isEmpty()) {
      used.clear();
    }
  }
}
