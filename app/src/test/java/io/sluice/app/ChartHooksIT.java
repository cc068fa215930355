package io.sluice.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The decisions of the chart's hooks, with scripted programs. verification/kubernetes runs them live. */
@EnabledOnOs(OS.LINUX)
class ChartHooksIT {
    @TempDir
    Path dir;

    private final Map<String, String> variables = new HashMap<>();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3 | 012  | 0 | The last ready pod is: mq-2
            3 | 01   | 0 | The last ready pod is: mq-1
            5 | 012  | 0 | The last ready pod is: mq-2
            3 | x    | 0 | The last ready pod is: none
            3 | 12   | 1 | would stop mq-2 while these pods are not ready: mq-0.
            4 | 02   | 1 | would stop mq-2 while these pods are not ready: mq-1.
            3 | 0124 | 1 | sluice node remove mq-4 --yes
            """)
    void anUpgradeBeginsOnlyIfItStopsNoNeededNode(String replicas, String ready, int exitCode, String expected)
            throws Exception {
        program("curl", "[[ ${*: -1} == http://mq-[" + ready + "].nodes:7615/readyz ]]");

        assertThat(run(exitCode, "check-upgrade.sh", "mq", "nodes:7615", replicas, "0", "upgrade"))
                .contains(expected);
    }

    @Test
    void aRollbackMayRepairAPodButNotDropANode() throws Exception {
        program("curl", "[[ ${*: -1} == http://mq-[123].nodes:7615/readyz ]]");

        assertThat(run(0, "check-upgrade.sh", "mq", "nodes:7615", "4", "0", "rollback"))
                .contains("can begin");
        assertThat(run(1, "check-upgrade.sh", "mq", "nodes:7615", "3", "0", "rollback"))
                .contains("mq-3 is still a node");
    }

    @Test
    void aRollbackDoesNotBringAFormerSecretBack() throws Exception {
        program("curl", "[[ ${*: -1} == http://mq-0.nodes:7615/readyz ]]");
        variables.put("ADMIN_CHECKSUM", "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");

        variables.put("ADMIN_SECRET", "abc");
        assertThat(run(0, "check-upgrade.sh", "mq", "nodes:7615", "1", "0", "rollback"))
                .contains("can begin");
        variables.put("ADMIN_SECRET", "changed");
        assertThat(run(1, "check-upgrade.sh", "mq", "nodes:7615", "1", "0", "rollback"))
                .contains("mq-admin has changed");
    }

    @Test
    void aPodWaitsUntilItsNodeCanStopAndLogsWhyOnce() throws Exception {
        program("sluice", "echo \"$*\" >>calls; echo mq-0 is down; (($(wc -l <calls) == 4))");
        program("curl", "true");
        program("getent", "true");

        run(0, "delay-stop.sh", "mq-ready", "3");

        assertThat(Files.readAllLines(dir.resolve("calls"))).hasSize(4).containsOnly("node can-stop mq-2");
        assertThat(dir.resolve("log"))
                .content()
                .containsOnlyOnce("mq-0 is down")
                .contains("stop-now");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | true                            | 1 | it is not ready
            true  | [[ $2 != mq-ready ]]            | 3 | no other node stays
            true  | touch stop-now                  | 1 | to stop it anyway
            true  | false                           | 6 | to stop it anyway
            true  | [[ $(wc -l <calls)$2 != 2mq* ]] | 6 | to stop it anyway
            """)
    void aPodGivesUpOnlyForAGoodReasonAndNotForAFailureOfDns(String curl, String getent, int calls, String logged)
            throws Exception {
        program("sluice", "echo >>calls; echo mq-0 is down; (($(wc -l <calls) == 6))");
        program("curl", curl);
        program("getent", getent);

        run(0, "delay-stop.sh", "mq-ready", "3");

        assertThat(Files.readAllLines(dir.resolve("calls"))).hasSize(calls);
        assertThat(dir.resolve("log")).content().contains(logged);
    }

    private String run(int exitCode, String script, String... arguments) throws Exception {
        program("sleep", "true");
        Path file = Chart.SOURCE.resolve("files").resolve(script).toAbsolutePath();
        ProcessBuilder bash = new ProcessBuilder("bash", file.toString()).directory(dir.toFile());
        bash.command().addAll(List.of(arguments));
        Map<String, String> environment = bash.environment();
        environment.putAll(variables);
        environment.put("PATH", dir + ":" + environment.get("PATH"));
        environment.putAll(Map.of("TMPDIR", dir.toString(), "CONTAINER_LOG", "log", "SLUICE_SERVER", "unused"));
        environment.putAll(Map.of("POD_NAME", "mq-2", "SLUICE_NODE_ID", "mq-2"));
        return Programs.output(bash, exitCode);
    }

    private void program(String name, String body) throws IOException {
        Path file = Files.writeString(dir.resolve(name), "#!/usr/bin/env bash\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
