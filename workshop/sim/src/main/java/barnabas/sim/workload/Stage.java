package barnabas.sim.workload;

import barnabas.sim.fault.Cluster;
import barnabas.sim.history.History;
import barnabas.sim.history.Tap;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.Chronicle;

/// What all clients of a run stand on.
public record Stage(
    SimWorld world, Cluster cluster, History history, Chronicle chronicle, Tap.Lines lines) {}
