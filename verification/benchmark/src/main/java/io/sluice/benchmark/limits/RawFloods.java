package io.sluice.benchmark.limits;

import io.sluice.benchmark.load.RateLimitedTenant;
import io.sluice.benchmark.measure.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Several raw connections on a thread of their own. */
final class RawFloods implements AutoCloseable {
    private final List<RawFlood> floods = new ArrayList<>();
    private final Thread thread = new Thread(this::run, "flooding");
    private volatile boolean stopped;

    RawFloods(RateLimitedTenant target, int connections, int bodyBytes, RawFlood.Trick trick) throws IOException {
        for (int i = 0; i < connections; i++) {
            floods.add(new RawFlood(target, i, bodyBytes, trick));
        }
        thread.start();
    }

    private void run() {
        try {
            while (!stopped) {
                boolean busy = false;
                for (RawFlood flood : floods) {
                    busy |= flood.step();
                }
                if (!busy) {
                    Thread.sleep(1);
                }
            }
        } catch (IOException | InterruptedException e) {
            Report.progress("a flood ended early: " + e);
        } finally {
            floods.forEach(RawFlood::close);
        }
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        thread.join();
    }
}
