package io.sluice.app.grid;

import com.hazelcast.cluster.Address;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.TcpIpJoiner;
import com.hazelcast.internal.util.AddressUtil;
import io.sluice.app.start.Endpoints;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Looks for the other members at the addresses that their names have now. Safe for any thread. */
final class GridJoiner extends TcpIpJoiner {
    GridJoiner(Node node) {
        super(node);
    }

    /** Hazelcast would bind a name to the member that answers first, and then never look that name up again. */
    @Override
    protected Collection<String> getMembers() {
        List<String> addresses = new ArrayList<>();
        for (String member : super.getMembers()) {
            AddressUtil.AddressHolder named = AddressUtil.getAddressHolder(member);
            try {
                String address = InetAddress.getByName(named.getAddress()).getHostAddress();
                addresses.add(Endpoints.address(address, named.getPort()));
            } catch (UnknownHostException notYet) {
                logger.fine("the name of " + member + " has no address");
            }
        }
        return addresses;
    }

    /** Never for good: the address of a stranger may pass to a node of this cluster. */
    @Override
    public void blacklist(Address address, boolean permanent) {
        super.blacklist(address, false);
    }
}
