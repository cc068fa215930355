package io.sluice.gateway.session;

import io.sluice.gateway.session.node.ClientList;
import io.sluice.gateway.session.scope.AcceptedLogin;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.IgnoredSettings;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.spi.NodeClients;

/** Names the client of a connection in the lists and reports that people read. */
final class ClientIdentity {
    private static final int MAX_NAME_CHARS = 64;

    private final LoopContext loop;
    private final ClientLink link;
    private String name = "";

    ClientIdentity(LoopContext loop, ClientLink link) {
        this.loop = loop;
        this.link = link;
    }

    /** Sets the name that the client gave itself, unless it already has one. */
    void setName(String name) {
        if (this.name.isEmpty()) {
            this.name = name.substring(0, Math.min(MAX_NAME_CHARS, name.length()));
        }
    }

    String name() {
        return name;
    }

    /** Returns the client's row in the list of clients. */
    NodeClients.Client listed(AcceptedLogin login, Session session) {
        return new NodeClients.Client(
                login.welcome().session(),
                ClientList.loginTimeMs(login.welcome().session()),
                login.principal().tenant(),
                login.principal().label(),
                loop.directory().secretAge(login.granted()),
                name,
                link.peer().remoteHost(),
                link.traits().protocol(),
                session.activity());
    }

    /** Reports to the client's tenant that the client has sent a setting without effect. */
    void reportIgnored(Principal principal, IgnoredSetting setting, String queue) {
        IgnoredSettings.Client client = new IgnoredSettings.Client(
                principal.tenant(), principal.keyName(), name, link.peer().remoteHost());
        loop.node().meters().ignoredSettings().report(setting, client, queue);
        link.warn(setting);
    }
}
