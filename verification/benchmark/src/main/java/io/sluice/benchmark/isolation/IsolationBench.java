package io.sluice.benchmark.isolation;

import io.sluice.benchmark.isolation.attack.AttackKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./sluice bench isolation}: what hostile tenants cost a neighbour. */
@Command(
        name = "isolation",
        description = {
            "Measure a tenant at 500 msg/s alone, and then beside hostile tenants.",
            "The attacks run one after the other, and then all at once. The exit code is 1 if an attack stopped a"
                    + " node, if a publish or a login of the victim was rejected, or if the victim lost a message."
        })
public final class IsolationBench implements Callable<Integer> {
    @Parameters(paramLabel = "ATTACK", description = "the attacks to run, as --list shows them (default: all)")
    private List<String> attacks = List.of();

    @Option(names = "--list", description = "list the attacks and exit")
    private boolean list;

    @Option(names = "--together", description = "only run all attacks at once, and skip the separate runs")
    private boolean together;

    @Option(
            names = "--seconds",
            defaultValue = "15",
            description = "how long each attack is measured (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Option(
            names = "--warmup-seconds",
            defaultValue = "15",
            description = "duration of the warm-up before the first measurement (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Option(
            names = "--nodes",
            defaultValue = "1",
            description = "number of nodes: 1, or 3 or more (default: ${DEFAULT-VALUE})")
    private int nodes;

    @Option(names = "--heap", defaultValue = "512m", description = "fixed heap of a node (default: ${DEFAULT-VALUE})")
    private String heap;

    @Option(
            names = "--folder",
            defaultValue = "target/bench",
            description = "directory in which the data directories and logs are created (default: ${DEFAULT-VALUE})")
    private Path folder;

    @Option(
            names = "--jvm-flag",
            description = "a flag for the nodes' JVMs, for example -XX:+HeapDumpOnOutOfMemoryError")
    private List<String> jvmFlags = List.of();

    @Option(names = "--node-flag", description = "a flag for the nodes, for example --log-shards=1")
    private List<String> nodeFlags = List.of();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        if (list) {
            Arrays.stream(AttackKind.values())
                    .forEach(attack -> System.out.printf("%-20s %s%n", attack.label(), attack.description()));
            return 0;
        }
        IsolationOptions options = new IsolationOptions(
                rounds(chosen()),
                seconds,
                warmupSeconds,
                nodes,
                new IsolationOptions.Server(heap, folder, jvmFlags, nodeFlags));
        IsolationReport report = new IsolationRun(options, System.err::println).run();
        System.out.println();
        report.table().forEach(System.out::println);
        return report.passed() ? 0 : 1;
    }

    private List<List<AttackKind>> rounds(List<AttackKind> chosen) {
        List<List<AttackKind>> rounds = new ArrayList<>();
        if (!together) {
            chosen.forEach(attack -> rounds.add(List.of(attack)));
        }
        List<AttackKind> distinct = chosen.stream().distinct().toList();
        if (together || distinct.size() > 1) {
            rounds.add(distinct);
        }
        return rounds;
    }

    private List<AttackKind> chosen() {
        if (nodes != 1 && nodes < 3) {
            throw new ParameterException(spec.commandLine(), "--nodes is " + nodes + ": give 1, or 3 or more");
        }
        try {
            return attacks.isEmpty()
                    ? List.of(AttackKind.values())
                    : attacks.stream().map(AttackKind::of).toList();
        } catch (IllegalArgumentException unknown) {
            throw new ParameterException(spec.commandLine(), unknown.getMessage(), unknown);
        }
    }
}
