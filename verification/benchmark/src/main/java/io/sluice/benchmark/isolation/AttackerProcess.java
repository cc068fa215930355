package io.sluice.benchmark.isolation;

import io.sluice.benchmark.isolation.attack.Attackers;
import io.sluice.benchmark.isolation.attack.Order;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The attackers, in a JVM of their own, which ends with this one whatever happens. */
final class AttackerProcess implements AutoCloseable {
    private final Process process;
    private final CountDownLatch ready = new CountDownLatch(1);
    private volatile JsonObject tally = new JsonObject();

    /** @param log gets what the JVM complains of */
    AttackerProcess(Order order, OneCore core, Path log) throws IOException {
        List<String> command = new ArrayList<>(core.prefix());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        // What this JVM was allowed: newer ones warn of each use without it.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.startsWith("--enable-native-access") || flag.startsWith("--sun-misc"))
                .forEach(command::add);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Attackers.class.getName()));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        process.getOutputStream().write((order.encode() + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        Thread reader = new Thread(this::read, "attackers-output");
        reader.setDaemon(true);
        reader.start();
    }

    private void read() {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.equals("ready")) {
                    ready.countDown();
                } else {
                    tally = new JsonObject(line);
                }
            }
        } catch (IOException ended) {
            ready.countDown();
        }
        ready.countDown();
    }

    /** Whether everything is prepared, or the process ended, within this time. */
    boolean awaitReady(long timeoutMs) throws InterruptedException {
        return ready.await(timeoutMs, TimeUnit.MILLISECONDS);
    }

    boolean alive() {
        return process.isAlive();
    }

    /** Whether they have reported more than failed attempts. */
    boolean gotThrough() {
        return tally.fieldNames().stream().anyMatch(what -> !what.equals(Attackers.RESTARTS));
    }

    /** What the attackers got so far, by name. */
    JsonObject tally() {
        return tally;
    }

    @Override
    public void close() {
        process.destroyForcibly();
        process.onExit().join();
    }
}
