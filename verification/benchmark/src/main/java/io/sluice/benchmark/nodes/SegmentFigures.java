package io.sluice.benchmark.nodes;

import io.sluice.benchmark.measure.Medians;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What a node does to its segment files during a measurement. */
public record SegmentFigures(Server server, Map<String, Long> before) {
    public static SegmentFigures start(Server server) throws IOException {
        Map<String, Long> before = new LinkedHashMap<>();
        for (String event : List.of("made", "recycled", "deleted")) {
            before.put(event, server.segmentFiles(event));
        }
        return new SegmentFigures(server, before);
    }

    public void add(Medians medians) throws IOException {
        for (Map.Entry<String, Long> event : before.entrySet()) {
            long count = server.segmentFiles(event.getKey()) - event.getValue();
            medians.add("segment files " + event.getKey(), count, Medians::plain);
        }
    }
}
