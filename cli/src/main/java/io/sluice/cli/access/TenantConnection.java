package io.sluice.cli.access;

import io.sluice.cli.access.Contexts.Setting;
import io.sluice.cli.terminal.CliException;
import io.sluice.client.ClientListener;
import io.sluice.client.ClientOptions;
import io.sluice.client.SluiceClient;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How a client of a tenant connects. */
public final class TenantConnection {
    private static final String DEFAULT_TCP = "127.0.0.1:7610";
    /** Outlasts an election, and the first connection of a JVM that has just started on a busy machine. */
    private static final long CONNECT_TIMEOUT_MS = 10_000;

    @Option(
            names = "--tcp",
            paramLabel = "HOST:PORT",
            description = "addresses of nodes, separated by commas (default: SLUICE_TCP, then the context's addresses,"
                    + " then " + DEFAULT_TCP + ")")
    private @Nullable String tcp;

    @Option(names = "--tenant", description = "name of the tenant (default: SLUICE_TENANT, then the context's tenant)")
    private @Nullable String tenant;

    @Option(names = "--key", description = "the tenant's API key (default: SLUICE_KEY, then the context's API key)")
    private @Nullable String key;

    @Option(names = "--tls", description = "connect with TLS, and trust the certificates that the JVM trusts")
    private boolean tls;

    @Option(
            names = "--tls-trust",
            paramLabel = "PEM",
            description = "connect with TLS, and trust the certificates in this file")
    private @Nullable Path trust;

    @Option(
            names = "--tls-cert",
            paramLabel = "PEM",
            description = "log in with this certificate instead of an API key")
    private @Nullable Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "PEM",
            description = "the certificate's private key, unless the certificate's file contains it")
    private @Nullable Path privateKey;

    @Mixin
    private ContextOption context;

    public SluiceClient connect(ClientListener listener) {
        String found = context.find(Setting.TCP, tcp);
        String address = found == null ? DEFAULT_TCP : found;
        ClientOptions.Builder options = ClientOptions.builder()
                .seeds(address.split(","))
                .tenant(need(context.find(Setting.TENANT, tenant), "--tenant", "SLUICE_TENANT"))
                .name("sluice-cli")
                .connectTimeoutMs(CONNECT_TIMEOUT_MS)
                .listener(listener);
        if (certificate != null) {
            options.certificate(certificate, privateKey == null ? certificate : privateKey);
        } else if (privateKey != null) {
            throw CliException.usage("--tls-key is the private key of a certificate: add --tls-cert");
        } else {
            options.key(key(address));
        }
        String trusted = context.find(Setting.TLS_TRUST, trust == null ? null : trust.toString());
        if (trusted != null) {
            Path pem = Path.of(trusted);
            TrustedPem.read("--tls-trust", pem);
            options.tls(pem);
        } else if (tls || "true".equals(context.find(Setting.TLS, null))) {
            options.tls();
        }
        return SluiceClient.connect(options.build());
    }

    private String key(String address) {
        String found = context.find(Setting.KEY, key, Setting.TCP, address);
        if (found == null && context.find(Setting.KEY, null) != null) {
            throw CliException.usage("--key: is missing; the context's API key is for "
                    + context.find(Setting.TCP, null) + " and is not sent to " + address);
        }
        return need(found, "--key", "SLUICE_KEY");
    }

    private static String need(@Nullable String value, String option, String variable) {
        if (value == null) {
            throw CliException.usage(option + ": is missing; give it, set " + variable
                    + ", or save it with `sluice context put NAME`"
                    + (option.equals("--key")
                            ? " (`sluice key create TENANT KEY -p PERMISSION` creates a new API key)"
                            : ""));
        }
        return value;
    }
}
