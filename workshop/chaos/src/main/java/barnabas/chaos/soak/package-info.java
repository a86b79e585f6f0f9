/// Ages a secured cluster that runs all features, and checks that nothing is lost, doubled or
/// leaked. `workshop/soak` has the launcher and the nodes' settings. Start with [Soak].
@org.jspecify.annotations.NullMarked
package barnabas.chaos.soak;
