package io.sluice.mixed.table;

import io.sluice.mixed.clients.Client;
import io.sluice.mixed.clients.Protocol;
import io.sluice.mixed.judge.Judge;
import io.sluice.mixed.judge.ShareRule;
import io.sluice.mixed.run.Login;
import io.sluice.mixed.run.Nodes;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Result;
import io.sluice.mixed.run.Routes;
import io.sluice.mixed.run.Tenant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All that the operations of one run act on. <em>Confined to:</em> the test's thread. */
public final class Stage {
    private static final Logger LOG = LoggerFactory.getLogger(Stage.class);

    final Nodes nodes;
    final Routes routes;
    /** By tenant and slot. */
    final Map<String, Worker> workers = new HashMap<>();
    /** By tenant, group and transactional id. */
    final Map<String, Transactor> transactors = new HashMap<>();
    /** The last export of each tenant. */
    final Map<Integer, byte[]> archives = new HashMap<>();

    private final List<Tenant> tenants;
    private final List<Judge> judges;
    private final List<ShareRule> shares;
    private final Map<String, Client> connections = new HashMap<>();

    /** Something to do on a connection. */
    interface Use<C> {
        Result on(C client) throws Exception;
    }

    /** @param name that of no earlier run on these nodes */
    public Stage(Nodes nodes, Routes routes, String name) {
        this.nodes = nodes;
        this.routes = routes;
        tenants = List.of(new Tenant(name + "a"), new Tenant(name + "b"));
        judges = tenants.stream().map(tenant -> new Judge(nodes, tenant)).toList();
        shares = List.of(
                new ShareRule(nodes, judges.get(0), judges.get(1)), new ShareRule(nodes, judges.get(1), judges.get(0)));
    }

    /** By the tenant that owns the sources. */
    public List<ShareRule> shares() {
        return shares;
    }

    Tenant otherTenant(Operation operation) {
        return tenants.get(1 - operation.tenant());
    }

    public List<Judge> judges() {
        return judges;
    }

    public Judge judge(Operation operation) {
        return judges.get(operation.tenant());
    }

    Tenant tenant(Operation operation) {
        return tenants.get(operation.tenant());
    }

    /** A stranger shows a secret of the other tenant under this tenant's name. */
    private Login login(Operation operation) {
        if (!operation.key().equals(Operation.STRANGER)) {
            return tenant(operation).login(operation.key());
        }
        return new Login(tenant(operation).name(), strangersLogin(operation).secret(), "none");
    }

    private Login strangersLogin(Operation operation) {
        return otherTenant(operation).login(Dice.FULL_KEY);
    }

    /** For the admin API, where a stranger logs in to its own tenant. */
    String authorization(Operation operation) {
        return switch (operation.key()) {
            case Operation.OPERATOR -> nodes.operator();
            case Operation.STRANGER -> strangersLogin(operation).basic();
            default -> login(operation).basic();
        };
    }

    Client.Door door(Operation operation) {
        return new Client.Door(nodes, operation.node(), login(operation), operation.text("group"));
    }

    /** Uses the connection that the operation's key keeps for its group, or a new one. A refused login does nothing. */
    @SuppressWarnings("unchecked") // The caller knows the client of its protocol.
    <C extends Client> Result connected(Operation operation, Protocol protocol, Use<C> use) throws Exception {
        String id = String.join(
                "-", "" + operation.tenant(), operation.key(), operation.text("group"), "" + protocol.ordinal());
        try {
            if (!connections.containsKey(id)) {
                connections.put(id, protocol.connect(door(operation), id));
            }
        } catch (Exception e) {
            LOG.debug("no connection: {}", e.toString());
            return Result.doneIf(false);
        }
        try {
            return use.on((C) connections.get(id));
        } catch (Exception e) {
            close(connections.remove(id), true);
            throw e;
        }
    }

    void closeConnections(boolean abruptly) {
        connections.values().forEach(client -> close(client, abruptly));
        connections.clear();
    }

    static void close(Client client, boolean abruptly) {
        try {
            client.close(abruptly);
        } catch (Exception e) {
            LOG.debug("the connection had ended: {}", e.toString());
        }
    }

    public void closeClients() {
        workers.values().forEach(worker -> worker.close(false));
        workers.clear();
        transactors.values().forEach(Transactor::close);
        transactors.clear();
        closeConnections(false);
    }
}
