package barnabas.sim.scenario;

import barnabas.sim.ports.SimLoop;
import barnabas.sim.ports.SimWorld;

/// Has things happen at their time, on a machine of its own that nothing befalls. A value.
public record Director(SimWorld world) {
  private SimLoop loop() {
    return world.node("director").loop("l");
  }

  /// Lets something happen as soon as what happens now is over.
  public void soon(Runnable task) {
    loop().post(task);
  }

  /// Lets something happen after a while.
  public void later(long ms, Runnable task) {
    loop().after(ms, task);
  }
}
