package io.sluice.systemtests;

import io.sluice.cli.ca.AuthorityFiles;
import io.sluice.cli.ca.NodeNames;
import io.sluice.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/** The files of {@code cluster.tls} of all nodes in one folder, made as {@code ./sluice ca} makes them. */
record NodeCertificates(Path folder) {
    /** A new CA, and a certificate of it for each of three nodes. */
    static NodeCertificates make(Path folder) throws Exception {
        new AuthorityFiles(folder).init(folder.getFileName().toString());
        NodeCertificates made = new NodeCertificates(folder);
        for (int node = 0; node < TestCluster.SIZE; node++) {
            made.issue(node);
        }
        return made;
    }

    /** With a new key. */
    void issue(int node) throws Exception {
        new AuthorityFiles(folder).issue(new NodeNames(id(node), List.of("127.0.0.1")), Duration.ofDays(90), true);
    }

    Path certificate(int node) {
        return folder.resolve(id(node) + ".pem");
    }

    Path authority() {
        return folder.resolve("ca.pem");
    }

    /** Takes a node's key and certificate from another folder. */
    void take(int node, NodeCertificates other) throws IOException {
        for (String name : List.of(id(node) + ".key", id(node) + ".pem")) {
            Files.copy(other.folder.resolve(name), folder.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    String[] flags() {
        Path node = folder.resolve(LocalCluster.NODE_ID);
        return new String[] {
            "--cluster-tls-ca=" + authority(),
            "--cluster-tls-cert=" + node + ".pem",
            "--cluster-tls-key=" + node + ".key"
        };
    }

    private static String id(int node) {
        return "n" + (node + 1);
    }
}
