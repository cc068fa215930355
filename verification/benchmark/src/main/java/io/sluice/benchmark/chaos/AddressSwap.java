package io.sluice.benchmark.chaos;

import io.sluice.local.LocalCluster.Place;
import io.sluice.local.LocalNodeSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Restarts nodes at each other's addresses, and then at their own. Each time, their names follow late. */
final class AddressSwap {
    private static final int STALE_MS = 8_000;
    private static final int PROBE_MS = 200;

    private final ChaosCluster ground;
    private final Admin admin;
    private final Judge judge;

    AddressSwap(ChaosCluster ground, Admin admin, Judge judge) {
        this.ground = ground;
        this.admin = admin;
        this.judge = judge;
    }

    /** @param nodes at least two, without which no shard has a majority */
    String strike(List<Integer> nodes) throws IOException, InterruptedException {
        long thereMs = move(nodes, 1);
        long backMs = move(nodes, 0);
        return "%s, ready %.1f s and %.1f s after their names"
                .formatted(nodes.stream().map(node -> "n" + (node + 1)).toList(), thereMs / 1e3, backMs / 1e3);
    }

    /** Returns how long after the names all nodes were ready. @param shift of each node's place in the list */
    private long move(List<Integer> nodes, int shift) throws IOException, InterruptedException {
        nodes.forEach(ground.cluster()::kill);
        judge.majorityIsGone();
        List<Place> homes = ground.network().places();
        List<String> addresses = new ArrayList<>(homes.stream().map(Place::host).toList());
        List<CompletableFuture<Void>> starts = new ArrayList<>();
        judge.majorityIsBack();
        for (int i = 0; i < nodes.size(); i++) {
            int node = nodes.get(i);
            Place place = ground.place(node, nodes.get((i + shift) % nodes.size()));
            addresses.set(node, place.host());
            starts.add(CompletableFuture.runAsync(
                    () -> start(node, place), task -> new Thread(task, "chaos-starter").start()));
        }
        for (int i = 0; i < nodes.size(); i++) {
            while (!starts.get(i).isDone() && !listens(addresses.get(nodes.get(i)))) {
                Thread.sleep(PROBE_MS);
            }
        }
        Thread.sleep(STALE_MS);
        ground.names().publish(addresses);
        long publishedNs = System.nanoTime();
        judge.healed();
        try {
            CompletableFuture.allOf(starts.toArray(CompletableFuture[]::new)).get();
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        }
        admin.awaitReady();
        return (System.nanoTime() - publishedNs) / 1_000_000;
    }

    private void start(int node, Place place) {
        try {
            ground.cluster()
                    .start(
                            node,
                            spec -> new LocalNodeSpec(
                                            spec.classPath(),
                                            spec.heap(),
                                            spec.data(),
                                            spec.jvmFlags(),
                                            spec.flags(),
                                            place.prefix())
                                    .withFlags(place.flags()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean listens(String address) {
        try (Socket probe = new Socket()) {
            probe.connect(new InetSocketAddress(address, ground.cluster().raftPort(0)), PROBE_MS);
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }
}
