package io.sluice.app;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster as Helm and Compose make it, in namespaces of its own. Needs root. */
class NamedClusterIT {
    @Test
    @Timeout(300)
    void nodesWithNamesOnIpv6FormOneClusterAlsoAfterAnAddressChanged(@TempDir Path dir) throws Exception {
        Programs.require("unshare", "--net", "--mount", "--pid", "--fork", "--mount-proc", "ip", "link");
        Programs.require("curl", "--version");
        List<String> command = new ArrayList<>(List.of("unshare", "--net", "--mount", "--pid", "--fork"));
        command.addAll(List.of("--kill-child", "--mount-proc", "bash", "src/test/resources/named-cluster.sh"));
        command.add(dir.toString());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        System.out.print(Programs.output(command.toArray(String[]::new)));
    }
}
