package io.sluice.cli.shares;

import io.sluice.cli.access.AdminApi;
import io.sluice.cli.options.Addresses;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.protocol.Names;
import io.sluice.protocol.QueueAddress;
import org.jspecify.annotations.Nullable;

/** Checks the names in offers and links, and gives their paths in the admin API. A wrong name is a usage error. */
public final class ShareAddresses {
    private ShareAddresses() {}

    /** Returns the valid {@code GROUP/QUEUE} of one of the tenant's own queues. */
    public static String queue(String text) {
        if (!text.matches("(?s)[^/:]+/.+")) {
            throw mistake(
                    "'" + text + "' is not an address of the tenant's own queue: write GROUP/QUEUE, without a tenant");
        }
        String address = Addresses.mapped(text);
        refuse(QueueAddress.problem(address));
        return address;
    }

    /** Returns the valid {@code OWNER:GROUP/QUEUE} of an offered stream. */
    public static String source(String text) {
        if (!text.matches("(?s)[^/:]+:[^/:]+/.+")) {
            throw mistake(
                    "'" + text + "' is not an address of an offered stream: write OWNER:GROUP/QUEUE, as `sluice share"
                            + " list` shows it");
        }
        String[] parts = text.split(":", 2);
        return tenant(parts[0]) + ":" + queue(parts[1]);
    }

    /** Returns the name if a tenant can have it. */
    public static String tenant(String name) {
        refuse(Names.problem("tenant", name));
        return name;
    }

    public static String offerPath(String owner, String stream, String reader) {
        String[] parts = Addresses.split(queue(stream));
        return AdminApi.path("tenants", owner, "offers", parts[0], parts[1], tenant(reader));
    }

    public static String linkPath(String reader, String source) {
        String[] parts = source(source).split("[:/]", 3);
        return AdminApi.path("tenants", reader, "links", parts[0], parts[1], parts[2]);
    }

    private static void refuse(@Nullable String problem) {
        if (problem != null) {
            throw mistake(problem);
        }
    }

    private static CliException mistake(String text) {
        return CliException.usage(Printer.plain(text));
    }
}
