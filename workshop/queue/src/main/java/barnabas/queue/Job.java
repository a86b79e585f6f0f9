package barnabas.queue;

import java.util.List;

/// The tests that a worker runs in one go: normally one class.
///
/// @param selectors the tests, each as `CLASS` or `CLASS#METHOD` with the class's full name
/// @param seconds the expected duration
record Job(TestModule module, List<String> selectors, double seconds) {}
