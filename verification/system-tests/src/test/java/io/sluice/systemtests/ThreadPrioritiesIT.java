package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Threads inherit their priority, so a low one must not spread to those that start later. */
@EnabledOnOs(
        value = OS.LINUX,
        architectures = {"amd64", "aarch64"})
class ThreadPrioritiesIT {
    /** Its own node, since other tests would start threads of their own. */
    @RegisterExtension
    static final SluiceExtension sluice = SluiceExtension.nodes(1);

    /** Among the fields of {@code /proc/PID/task/TID/stat} after the name. */
    private static final int NICE_FIELD = 16;

    @Test
    void onlyBackgroundThreadsHaveALowerPriority(LocalCluster cluster, Tenant shop) throws Exception {
        shop.createQueue("orders/created");
        try (Publisher orders = shop.connect().publisher("orders")) {
            orders.publish("created", Message.of("a")).get(30, TimeUnit.SECONDS);
        }

        Map<String, Integer> nice = niceByName(cluster.node(0).pid());
        int usual = nice.get("VM Thread");
        assertThat(nice).containsKeys("vert.x-eventloo", "JRaft-LogManage");
        nice.values().removeIf(value -> value == usual);
        assertThat(nice.values()).allMatch(value -> value > usual);
        assertThat(nice.keySet())
                .contains("C1 CompilerThre", "vert.x-acceptor", "gateway-new-cli")
                .isSubsetOf(
                        "C1 CompilerThre", "C2 CompilerThre", "Notification Th", "vert.x-acceptor", "gateway-new-cli");
    }

    static boolean kernelShowsSlices() {
        String[] kernel = System.getProperty("os.version").split("\\D", -1);
        return Integer.parseInt(kernel[0]) * 100 + Integer.parseInt(kernel[1]) >= 612
                && Files.exists(Path.of("/proc/self/sched"));
    }

    @Test
    @EnabledIf(value = "kernelShowsSlices", disabledReason = "needs Linux 6.12 or newer, with /proc/PID/sched")
    void threadsHaveAShortSlice(LocalCluster cluster) throws IOException {
        Path figures = Path.of("/proc/" + cluster.node(0).pid() + "/sched");
        assertThat(Files.readString(figures)).containsPattern("se.slice +: +300000\n");
    }

    /** The highest nice value among the threads of each name. */
    private static Map<String, Integer> niceByName(long pid) throws IOException {
        Map<String, Integer> nice = new TreeMap<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads) {
                String stat = statUnlessEnded(thread);
                if (!stat.isEmpty()) {
                    String name = stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')'));
                    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
                    nice.merge(name, Integer.parseInt(fields[NICE_FIELD]), Math::max);
                }
            }
        }
        return nice;
    }

    private static String statUnlessEnded(Path thread) {
        try {
            return Files.readString(thread.resolve("stat"));
        } catch (IOException ended) {
            return "";
        }
    }
}
