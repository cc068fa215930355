package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.disk.DiskOrder;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.sluice.protocol.Partitions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/** Does to the cluster what a {@link ChaosFault} says, and undoes it. Confined to one thread, but for companions. */
final class Faults {
    private static final int SETTLE_MS = 500;
    private static final int MOST_END_MS = 90_000;
    private static final long MOST_JUMP_S = 48 * 3_600;
    private static final String LITTLE_HEAP = "192m";

    private final ChaosCluster ground;
    private final LocalCluster cluster;
    private final Admin admin;
    private final Judge judge;
    private final TrafficPace pace;
    private final SplittableRandom random;
    private final int longestMs;
    private final PartialFaults partial;
    private final Executor starters = task -> new Thread(task, "chaos-starter").start();
    private int changes;

    /** @param longestMs a fault lasts; with 0 each lasts its least time */
    Faults(ChaosCluster ground, Admin admin, Stage stage, SplittableRandom random, int longestMs) {
        this.ground = ground;
        this.cluster = ground.cluster();
        this.admin = admin;
        this.judge = stage.judge();
        this.pace = stage.pace();
        this.random = random;
        this.longestMs = longestMs;
        this.partial = new PartialFaults(ground, admin, stage, random);
    }

    /**
     * Returns when the fault is undone.
     *
     * @return name of the target, for people
     * @throws IOException when the cluster did not do its part, for example a node did not start again
     */
    String strike(ChaosFault fault) throws IOException, InterruptedException {
        return switch (fault) {
            case KILL_NODE -> killed(anyNode());
            case KILL_LEADER -> killed(leader("shard-" + random.nextInt(2)));
            case KILL_CONTROL -> killed(leader("control"));
            case KILL_IN_TURN -> killedInTurn();
            case KILL_IN_MOVE -> killedInMove(anyTenant(), anyGroup());
            case KILL_IN_PARTITION_MOVE -> killedInMove(PartitionTraffic.TENANT, anyPartition(0));
            case STOP_NODE -> stopped(anyNode());
            case ROLLING -> rolling();
            case FREEZE_NODE -> frozen(anyNode());
            case FREEZE_LEADER -> frozen(leader("shard-" + random.nextInt(2)));
            case KILL_MAJORITY -> majorityKilled();
            case FREEZE_MAJORITY -> majorityFrozen();
            case SWAP_ADDRESSES -> new AddressSwap(ground, admin, judge).strike(majority());
            case CUT_CLIENTS -> clientsCut();
            case REST -> changed();
            case SWITCH_ENCRYPTION -> encryptionSwitched();
            case CUT_BOTH -> cut(anyNode(), true, true);
            case CUT_LEADER -> leaderCut("shard-" + random.nextInt(2));
            case CUT_OUT -> cut(anyNode(), true, false);
            case CUT_IN -> cut(anyNode(), false, true);
            case MOVE_GROUP -> moved(anyTenant(), anyGroup());
            case MOVE_PARTITIONS ->
                moved(PartitionTraffic.TENANT, PartitionTraffic.GROUP) + "; "
                        + moved(PartitionTraffic.TENANT, anyPartition(1));
            case ADD_PARTITION -> "to " + PartitionTraffic.grow(admin);
            case PLACE_TENANT -> placed();
            case REPLACE_NODE -> replaced(anyNode());
            case GROW -> grown();
            case DISK_LOW -> diskFilled(ChaosCluster.DISK_RESERVE_BYTES / 2);
            case DISK_FULL -> diskFilled(0);
            case DISK_SLOW -> diskSlow(leader("shard-" + random.nextInt(2)));
            case DISK_FAILS -> ended(anyNode(), DiskOrder.FAIL);
            case POWER_CUT -> ended(anyNode(), DiskOrder.CUT);
            case BLACKOUT -> blackout();
            case CLOCK_JUMP -> clocksJump(List.of(anyNode()));
            case CLOCKS_JUMP -> clocksJump(allBut(anyNode()));
            case DELAY -> delayed(anyNode());
            case LITTLE_MEMORY -> withLittleMemory(anyNode(), true);
            case DISK_DEAD -> ended(leader("shard-" + random.nextInt(2)), DiskOrder.HANG_FORCE);
            default -> partial.strike(fault);
        };
    }

    /** As {@link #strike}, but saves a restart: a node with little memory keeps it until the run ends. */
    String strikeLast(ChaosFault fault) throws IOException, InterruptedException {
        return fault == ChaosFault.LITTLE_MEMORY ? withLittleMemory(anyNode(), false) : strike(fault);
    }

    private int anyNode() {
        return random.nextInt(cluster.size());
    }

    private int leader(String log) throws IOException {
        int leader = admin.leader(log);
        return leader < 0 ? anyNode() : leader;
    }

    private int lasts(int leastMs) throws InterruptedException {
        int ms = leastMs >= longestMs ? leastMs : random.nextInt(leastMs, longestMs);
        pace.easeSoon();
        Thread.sleep(ms);
        pace.resume();
        return ms;
    }

    private static String told(int node, int ms) {
        return "n" + (node + 1) + " for " + ms / 1_000 + " s";
    }

    private String killed(int node) throws IOException, InterruptedException {
        cluster.kill(node);
        int ms = lasts(1_000);
        startOne(node);
        return told(node, ms);
    }

    private String killedInTurn() throws IOException, InterruptedException {
        int first = anyNode();
        int second = (first + 1) % cluster.size();
        String told = killed(first);
        Thread.sleep(random.nextInt(2_000));
        return told + ", then " + killed(second);
    }

    private String stopped(int node) throws IOException, InterruptedException {
        stop(node);
        int ms = lasts(1_000);
        startOne(node);
        return told(node, ms);
    }

    private void stop(int node) throws IOException {
        int code = cluster.stop(node);
        if (code != 0) {
            throw new IOException("n" + (node + 1) + " was stopped in order and ended with " + code);
        }
    }

    private String rolling() throws IOException, InterruptedException {
        for (int node = 0; node < cluster.size(); node++) {
            stop(node);
            startOne(node);
            admin.awaitReady();
            Thread.sleep(2_000);
        }
        return "all nodes";
    }

    private String frozen(int node) throws IOException, InterruptedException {
        cluster.freeze(node);
        int ms = lasts(3_000);
        cluster.thaw(node);
        return told(node, ms);
    }

    /** Nodes without which no shard has a majority of its replicas, from any node on. */
    private List<Integer> majority() throws IOException {
        List<Set<Integer>> shards = admin.replicas();
        int first = anyNode();
        List<Integer> chosen = new ArrayList<>();
        for (int i = 0; i < cluster.size(); i++) {
            int node = (first + i) % cluster.size();
            if (shards.stream().anyMatch(replicas -> replicas.contains(node) && hasMajority(replicas, chosen))) {
                chosen.add(node);
            }
        }
        return chosen;
    }

    private static boolean hasMajority(Set<Integer> replicas, List<Integer> gone) {
        return replicas.stream().filter(gone::contains).count() * 2 < replicas.size();
    }

    private static String told(List<Integer> nodes, int ms) {
        return nodes.stream().map(node -> "n" + (node + 1)).toList() + " for " + ms / 1_000 + " s";
    }

    private String majorityKilled() throws IOException, InterruptedException {
        List<Integer> nodes = majority();
        nodes.forEach(cluster::kill);
        judge.majorityIsGone();
        int ms = lasts(2_000);
        judge.majorityIsBack();
        pace.easeDuring(() -> startAll(nodes));
        judge.healed();
        return told(nodes, ms);
    }

    private void startOne(int node) throws IOException, InterruptedException {
        pace.easeDuring(() -> cluster.start(node));
    }

    /** All at once: none serves before a majority is there. */
    private void startAll(List<Integer> nodes) throws IOException, InterruptedException {
        List<CompletableFuture<Void>> starting = nodes.stream()
                .map(node -> CompletableFuture.runAsync(() -> start(node), starters))
                .toList();
        try {
            CompletableFuture.allOf(starting.toArray(CompletableFuture[]::new)).get();
        } catch (ExecutionException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        }
    }

    private void start(int node) {
        try {
            cluster.start(node);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String majorityFrozen() throws IOException, InterruptedException {
        List<Integer> nodes = majority();
        for (int node : nodes) {
            cluster.freeze(node);
        }
        // The signal is under way to some threads yet.
        Thread.sleep(SETTLE_MS);
        judge.majorityIsGone();
        int ms = lasts(3_000);
        judge.majorityIsBack();
        for (int node : nodes) {
            cluster.thaw(node);
        }
        judge.healed();
        return told(nodes, ms);
    }

    private String clientsCut() throws IOException {
        int node = anyNode();
        LocalNode target = cluster.node(node);
        String http = URI.create(target.http()).getAuthority();
        for (String address :
                List.of(target.tcp(), http, target.address("amqp"), target.address("mqtt"), target.address("kafka"))) {
            Commands.run("ss", "-K", "dst", address);
        }
        return "n" + (node + 1);
    }

    private String changed() throws IOException {
        admin.change(Workload.TENANTS.get(changes % Workload.TENANTS.size()), changes++);
        return "limits and a queue";
    }

    private String encryptionSwitched() throws IOException {
        boolean enabled = !admin.isEncrypting();
        admin.encrypt(enabled);
        return enabled ? "on" : "off";
    }

    private String leaderCut(String log) throws IOException, InterruptedException {
        int node = leader(log);
        dropPackets(node, true, true);
        admin.awaitOtherLeader(log, node);
        return healLater(node) + " after it lost " + log;
    }

    private String cut(int node, boolean out, boolean in) throws IOException, InterruptedException {
        dropPackets(node, out, in);
        return healLater(node);
    }

    private String healLater(int node) throws IOException, InterruptedException {
        int ms = lasts(3_000);
        ground.network().heal();
        return told(node, ms);
    }

    private void dropPackets(int node, boolean out, boolean in) throws IOException {
        for (int other = 0; other < cluster.size(); other++) {
            if (other != node && out) {
                ground.network().cut(node, other);
            }
            if (other != node && in) {
                ground.network().cut(other, node);
            }
        }
    }

    private String anyTenant() {
        return Workload.TENANTS.get(random.nextInt(Workload.TENANTS.size()));
    }

    private String anyPartition(int first) {
        return Partitions.group(PartitionTraffic.GROUP, random.nextInt(first, PartitionTraffic.FIRST_COUNT));
    }

    private String anyGroup() {
        return List.of(Admin.PLAIN, Admin.KEYED, Admin.TOPIC).get(random.nextInt(3));
    }

    private String killedInMove(String tenant, String group) throws IOException, InterruptedException {
        int from = admin.shard(tenant, group);
        boolean old = random.nextBoolean();
        int victim = leader("shard-" + (old ? from : 1 - from));
        starters.execute(() -> admin.order(tenant, group, 1 - from));
        admin.awaitMoving(tenant, group, 1 - from);
        String told = killed(victim);
        // What the kill called off is ordered again.
        admin.move(tenant, group, 1 - from);
        admin.move(tenant, group, from);
        return told + ", which led the " + (old ? "old" : "new") + " shard of " + group + " of " + tenant;
    }

    private String moved(String tenant, String group) throws IOException, InterruptedException {
        int from = admin.shard(tenant, group);
        admin.move(tenant, group, 1 - from);
        Thread.sleep(random.nextInt(2_000));
        admin.move(tenant, group, from);
        return group + " of " + tenant + " from shard " + from + " and back";
    }

    private String placed() throws IOException, InterruptedException {
        String tenant = anyTenant();
        Map<String, Integer> before = admin.shardsOfGroups(tenant);
        admin.place(tenant, "dedicated");
        Thread.sleep(random.nextInt(2_000));
        admin.place(tenant, "general");
        // The way back gathers the groups, but transactions must go on crossing shards.
        for (Map.Entry<String, Integer> group : before.entrySet()) {
            admin.move(tenant, group.getKey(), group.getValue());
        }
        return tenant + " to a dedicated shard and back";
    }

    private String replaced(int node) throws IOException, InterruptedException {
        cluster.kill(node);
        int ms = lasts(1_000);
        cluster.wipe(node);
        pace.easeDuring(() -> cluster.start(node, List.of("--replace")));
        admin.awaitVotes(node);
        return told(node, ms) + ", without its data directory";
    }

    private String grown() throws IOException, InterruptedException {
        int added = cluster.add(ground.spare());
        admin.addNode(added, ground.spare().host());
        startOne(added);
        admin.awaitSettled();
        int ms = lasts(1_000);
        admin.removeNode(added);
        cluster.removeLast();
        return told(added, ms) + " more";
    }

    private String diskFilled(long leftBytes) throws IOException, InterruptedException {
        int node = ground.diskNode();
        ground.disk().fill(leftBytes);
        int ms = lasts(3_000);
        ground.disk().free();
        // A node that could not write has ended, as it must.
        boolean ended = !cluster.node(node).alive();
        if (ended) {
            startOne(node);
        }
        return told(node, ms) + (ended ? ", which ended" : "");
    }

    private String diskSlow(int node) throws IOException, InterruptedException {
        int forceMs = random.nextInt(50, 500);
        ground.order(node).give(DiskOrder.SLOW + forceMs);
        int ms = lasts(3_000);
        ground.order(node).withdraw();
        return told(node, ms) + ", " + forceMs + " ms per fsync";
    }

    /** The node's disk ends it. */
    private String ended(int node, String order) throws IOException, InterruptedException {
        end(node, order);
        int ms = lasts(1_000);
        startOne(node);
        return told(node, ms);
    }

    private void end(int node, String order) throws IOException, InterruptedException {
        ground.order(node).give(order);
        for (int waitedMs = 0; cluster.node(node).alive(); waitedMs += SETTLE_MS) {
            if (waitedMs > MOST_END_MS) {
                throw new IOException("n" + (node + 1) + " goes on with a disk that was to " + order);
            }
            Thread.sleep(SETTLE_MS);
        }
        ground.order(node).withdraw();
    }

    private List<Integer> allBut(int node) {
        return IntStream.range(0, cluster.size())
                .filter(other -> other != node)
                .boxed()
                .toList();
    }

    private String blackout() throws IOException, InterruptedException {
        List<Integer> all = allBut(-1);
        for (int node : all) {
            ground.order(node).give(DiskOrder.CUT);
        }
        for (int node : all) {
            end(node, DiskOrder.CUT);
        }
        judge.majorityIsGone();
        int ms = lasts(1_000);
        judge.majorityIsBack();
        pace.easeDuring(() -> startAll(all));
        judge.healed();
        return told(all, ms);
    }

    private String clocksJump(List<Integer> nodes) throws IOException, InterruptedException {
        long seconds = random.nextLong(-MOST_JUMP_S, MOST_JUMP_S);
        for (int node : nodes) {
            ground.clocks().set(node, seconds);
        }
        int ms = lasts(2_000);
        for (int node : nodes) {
            ground.clocks().set(node, 0);
        }
        return told(nodes, ms) + ", by %.1f h".formatted(seconds / 3600.0);
    }

    private String delayed(int node) throws IOException, InterruptedException {
        int delayMs = random.nextInt(20, 100);
        ground.network().delay(node, delayMs);
        return healLater(node) + ", by " + delayMs + " ms";
    }

    private String withLittleMemory(int node, boolean undone) throws IOException, InterruptedException {
        int logCount = admin.replicas().size();
        stop(node);
        // A placement adds a third data shard, and its bounds must fit this heap too.
        List<String> bounds = logCount > 3 ? List.of("--groups-max-pending-bytes-per-tenant", "6MB") : List.of();
        pace.easeDuring(() -> cluster.start(
                node,
                spec -> spec.withFlags(bounds).withJvmFlags(List.of("-Xms" + LITTLE_HEAP, "-Xmx" + LITTLE_HEAP))));
        int ms = lasts(3_000);
        if (undone) {
            stop(node);
            startOne(node);
        }
        return told(node, ms) + ", " + LITTLE_HEAP;
    }
}
