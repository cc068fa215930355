package io.sluice.cli.ca;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.ca.AuthorityFiles.Issued;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Output;
import io.sluice.local.SecretFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A private authority for TLS between nodes. */
@Command(
        name = "ca",
        description = "Create the cluster secret, and a private CA with certificates for TLS between nodes.")
public final class CaCommand extends CommandGroup {
    /** A step that writes files. */
    private interface Step {
        Issued run() throws IOException, GeneralSecurityException;
    }

    @Command(
            description = "Create the CA and the cluster secret. Every node needs ca.pem and cluster.secret. Store"
                    + " ca.key away from the nodes.")
    void init(
            @Option(
                            names = "--dir",
                            defaultValue = "ca",
                            description = "directory for the CA's files (default: ${DEFAULT-VALUE})")
                    Path dir,
            @Option(
                            names = "--name",
                            defaultValue = "Sluice CA",
                            description = "name of the CA (default: ${DEFAULT-VALUE})")
                    String name,
            @Mixin Output output) {
        Issued made =
                perform(() -> new AuthorityFiles(dir).init(name), "a CA already exists there; give another --dir");
        Path secret = dir.resolve("cluster.secret");
        try {
            SecretFile.provideClusterSecret(secret);
        } catch (IOException e) {
            throw new CliException("cannot write the cluster secret: " + e);
        }
        ObjectNode answer = JsonNodeFactory.instance.objectNode();
        answer.put("ca", made.ca().toString());
        answer.put("key", made.key().toString());
        answer.put("secret", secret.toString());
        answer.put("notAfter", made.notAfter().toString());
        output.printer().print(answer);
        output.say("Keep " + made.key() + " away from the nodes: anyone who has it can issue a node's certificate.");
    }

    @Command(description = "Create a node's private key, and a certificate that names the node's id and hosts.")
    void issue(
            @Parameters(paramLabel = "NODE_ID", description = "the node's node.id") String nodeId,
            @Option(
                            names = "--host",
                            required = true,
                            split = ",",
                            paramLabel = "HOST",
                            description = "a host name or IP address at which the node is reached; can be repeated")
                    List<String> hosts,
            @Option(
                            names = "--dir",
                            defaultValue = "ca",
                            description = "directory of the CA (default: ${DEFAULT-VALUE})")
                    Path dir,
            @Option(
                            names = "--days",
                            defaultValue = "397",
                            description = "days for which the certificate is valid, at most as long as the CA (default:"
                                    + " ${DEFAULT-VALUE})")
                    int days,
            @Option(names = "--renew", description = "replace the node's existing key and certificate") boolean renew,
            @Mixin Output output) {
        if (days < 1 || days > 3650) {
            throw CliException.usage("--days: must be 1 to 3650, is " + days);
        }
        NodeNames names = new NodeNames(nodeId, hosts);
        Issued made = perform(
                () -> new AuthorityFiles(dir).issue(names, Duration.ofDays(days), renew),
                "the node has a certificate; --renew replaces it");
        ObjectNode answer = JsonNodeFactory.instance.objectNode();
        answer.put("node", nodeId);
        hosts.forEach(answer.withArray("hosts")::add);
        answer.put("certificate", made.certificate().toString());
        answer.put("key", made.key().toString());
        answer.put("ca", made.ca().toString());
        answer.put("notAfter", made.notAfter().toString());
        output.printer().print(answer);
    }

    private static Issued perform(Step step, String whenThere) {
        try {
            return step.run();
        } catch (FileAlreadyExistsException e) {
            throw new CliException(e.getFile() + " exists: " + whenThere);
        } catch (IOException e) {
            throw new CliException("can't read or write the CA's files: " + e);
        } catch (GeneralSecurityException | IllegalStateException e) {
            throw new CliException(String.valueOf(e.getMessage()));
        }
    }
}
