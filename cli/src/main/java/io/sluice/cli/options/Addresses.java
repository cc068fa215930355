package io.sluice.cli.options;

import io.sluice.cli.terminal.CliException;
import io.sluice.protocol.MappedNames;
import java.net.URI;

/** Reads addresses: of queues as {@code group/queue}, of servers. */
public final class Addresses {
    private Addresses() {}

    /** Group and queue. */
    public static String[] split(String address) {
        String[] parts = address.split("/", -1);
        if (parts.length != 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
            throw CliException.usage("'" + address + "' is not a queue address; expected GROUP/QUEUE");
        }
        return parts;
    }

    /** The valid address of a queue that may be named as a client of another protocol named it. */
    public static String mapped(String address) {
        int nameAt = address.indexOf('/') + 1;
        return String.join(
                "/",
                split(
                        nameAt <= 1 || nameAt == address.length()
                                ? address
                                : address.substring(0, nameAt) + MappedNames.queue(address.substring(nameAt))));
    }

    /** The address of an admin interface; without a scheme it is http. */
    public static URI http(String address) {
        String url = address.contains("://") ? address : "http://" + address;
        try {
            URI uri = new URI(url.replaceFirst("/+$", ""));
            if (uri.getHost() != null && uri.getScheme().matches("https?")) {
                return uri;
            }
        } catch (java.net.URISyntaxException e) {
            throw CliException.usage(problem(address));
        }
        throw CliException.usage(problem(address));
    }

    /** Whether the address means this machine, whatever its names resolve to. */
    public static boolean isLoopback(URI address) {
        return address.getHost().matches("localhost|127\\.[0-9.]+|\\[::1\\]");
    }

    private static String problem(String address) {
        return "--server: '" + address + "' is not an address; expected http://HOST:PORT or https://HOST:PORT";
    }
}
