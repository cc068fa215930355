package io.sluice.client;

/** The host and the port at which a node accepts clients. */
record NodeAddress(String host, int port) {
    /** @throws IllegalArgumentException if the text is not {@code host:port} */
    static NodeAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        try {
            int port = colon < 1 || text.contains("/") ? 0 : Integer.parseInt(text.substring(colon + 1));
            if (port > 0 && port < 65_536) {
                return new NodeAddress(text.substring(0, colon).replace("[", "").replace("]", ""), port);
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(problem(text), e);
        }
        throw new IllegalArgumentException(problem(text));
    }

    private static String problem(String text) {
        return "\"" + SluiceUrl.redact(text) + "\" is not host:port"
                + (text.contains("/") ? ": give it without http:// and path" : ", such as 127.0.0.1:7610");
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
