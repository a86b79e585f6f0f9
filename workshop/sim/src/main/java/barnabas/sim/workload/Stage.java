package barnabas.sim.workload;

import barnabas.sim.fault.Cluster;
import barnabas.sim.history.History;
import barnabas.sim.history.Tap;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.Chronicle;

/// The parts of a run that all of its clients share.
public record Stage(
    SimWorld world, Cluster cluster, History history, Chronicle chronicle, Tap.Lines lines) {}
