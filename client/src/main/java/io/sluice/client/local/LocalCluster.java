package io.sluice.client.local;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The former name of {@link io.sluice.local.LocalCluster}.
 *
 * @deprecated Use that class.
 */
@Deprecated
public final class LocalCluster implements AutoCloseable {
    public static final String NODE_ID = io.sluice.local.LocalCluster.NODE_ID;

    private final io.sluice.local.LocalCluster current;
    /** The wrapper of each node, so that repeated calls return the same object. */
    private final Map<io.sluice.local.LocalNode, LocalNode> wrappers = new ConcurrentHashMap<>();

    private LocalCluster(io.sluice.local.LocalCluster current) {
        this.current = current;
    }

    public record Spec(LocalNodeSpec node, int count, int firstPort, List<Place> places) {
        public Spec {
            places = List.copyOf(places);
            if (!places.isEmpty() && places.size() != count) {
                throw new IllegalArgumentException("places: one for each of " + count + " nodes, not " + places.size());
            }
        }

        public Spec(LocalNodeSpec node, int count, int firstPort) {
            this(node, count, firstPort, List.of());
        }

        public static Spec of(Path data, String heap, int count) {
            io.sluice.local.LocalCluster.Spec spec = io.sluice.local.LocalCluster.Spec.of(data, heap, count);
            return new Spec(LocalNodeSpec.from(spec.node()), count, spec.firstPort());
        }

        public Spec withFlags(List<String> more) {
            return new Spec(node.withFlags(more), count, firstPort, places);
        }

        public Spec withJvmFlags(List<String> more) {
            return new Spec(node.withJvmFlags(more), count, firstPort, places);
        }

        public Spec withPlaces(List<Place> each) {
            return new Spec(node, count, firstPort, each);
        }

        private io.sluice.local.LocalCluster.Spec current() {
            return new io.sluice.local.LocalCluster.Spec(
                    node.current(),
                    count,
                    firstPort,
                    places.stream().map(Place::current).toList());
        }
    }

    public record Place(String host, List<String> prefix) {
        public static final Place LOOPBACK = new Place("127.0.0.1", List.of());

        public Place {
            prefix = List.copyOf(prefix);
        }

        private io.sluice.local.LocalCluster.Place current() {
            return new io.sluice.local.LocalCluster.Place(host, prefix);
        }
    }

    public static LocalCluster start(Spec spec, Duration ready) throws IOException {
        return new LocalCluster(io.sluice.local.LocalCluster.start(spec.current(), ready));
    }

    public List<LocalNode> nodes() {
        return current.nodes().stream().map(this::wrap).toList();
    }

    public LocalNode node(int index) {
        return wrap(current.node(index));
    }

    private LocalNode wrap(io.sluice.local.LocalNode node) {
        return wrappers.computeIfAbsent(node, LocalNode::new);
    }

    public int add(Place place) throws IOException {
        return current.add(place.current());
    }

    public int add() throws IOException {
        return current.add();
    }

    public void removeLast() throws IOException {
        current.removeLast();
    }

    public int size() {
        return current.size();
    }

    public int index(String id) {
        return current.index(id);
    }

    public int raftPort(int index) {
        return current.raftPort(index);
    }

    public List<String> tcp() {
        return current.tcp();
    }

    public void start(int index) throws IOException {
        current.start(index);
    }

    public void start(int index, List<String> flags) throws IOException {
        current.start(index, flags);
    }

    public int stop(int index) {
        return current.stop(index);
    }

    public void kill(int index) {
        current.kill(index);
    }

    public void wipe(int index) throws IOException {
        current.wipe(index);
    }

    public void freeze(int index) throws IOException {
        current.freeze(index);
    }

    public void thaw(int index) throws IOException {
        current.thaw(index);
    }

    @Override
    public void close() {
        current.close();
    }
}
