package io.sluice.engines;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Runs the chosen engines one after the other, each against new nodes. */
final class Engines {
    private Engines() {}

    /** Takes the launcher, a folder for logs and data, and the names of the engines. */
    public static void main(String[] args) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        List<String> failed = new ArrayList<>();
        for (String name : new LinkedHashSet<>(List.of(args).subList(2, args.length))) {
            Path folder = Path.of(args[1], name);
            try (EngineRig rig = new EngineRig(folder)) {
                run(name, rig, new EngineCluster(rig, Path.of(args[0]), name.endsWith("-once") ? 3 : 1));
                rig.say("PASSED");
            } catch (Exception e) {
                failed.add(name);
                LoggerFactory.getLogger(Engines.class).error("{} failed", name, e);
                System.err.println(name + " FAILED: " + e + "\n  The logs are in " + folder);
            }
        }
        System.out.println(failed.isEmpty() ? "all passed" : "failed: " + String.join(", ", failed));
        System.exit(failed.isEmpty() ? 0 : 1);
    }

    private static void run(String name, EngineRig rig, EngineCluster cluster) throws Exception {
        try (EngineTopics sluice = new EngineTopics(cluster.settings("client"))) {
            switch (name) {
                case "connect" -> new ConnectCheck(rig, cluster, sluice).run();
                case "streams" -> new StreamsCheck(rig, cluster, sluice).run();
                case "flink" -> new FlinkCheck(rig, cluster, sluice).run();
                case "mirror" -> MirrorCheck.run(rig, cluster, sluice);
                case "connect-once" -> ExactlyOnceCheck.run(rig, cluster, sluice, new ConnectOnce(rig, cluster));
                case "streams-once" ->
                    ExactlyOnceCheck.run(rig, cluster, sluice, new StreamsOnce(rig, cluster, sluice));
                case "flink-once" -> ExactlyOnceCheck.run(rig, cluster, sluice, new FlinkOnce(rig, cluster, sluice));
                default -> throw new IllegalArgumentException("there is no engine " + name);
            }
        }
    }
}
