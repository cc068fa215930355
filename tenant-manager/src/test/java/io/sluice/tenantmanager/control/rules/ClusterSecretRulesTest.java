package io.sluice.tenantmanager.control.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.control.Commands;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterSecretRulesTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final ControlState state = new ControlState();
    private final ControlMachine machine = new ControlMachine(state);
    private long index;

    /** Why the node may not start with these keys; empty if it may. */
    private String start(boolean newSecret, String node, String... keys) {
        ControlCommand enter = new NodeCommand.EnterNode(node, 1, NODES, 2, 3, List.of(keys), newSecret);
        ControlResult result =
                machine.apply(++index, Commands.entry(index, enter)).result();
        return result instanceof ControlResult.Refused refused ? refused.message() : "";
    }

    private String start(String node, String... keys) {
        return start(false, node, keys);
    }

    private void startAll(String... keys) {
        NODES.forEach(node -> assertThat(start(node, keys)).isEmpty());
    }

    @Test
    void aNodeWithAnotherSecretIsRefusedAndToldWhatToDo() {
        startAll("a");

        assertThat(start("n2", "b")).contains("n2 lacks the key", "node n1 uses", "copy it from another node");
        assertThat(start("n4", "b")).contains("n4 lacks the key");
        assertThat(start("n4", "a")).isEmpty();
        assertThat(state.cluster().number("n4")).isEqualTo(4);
    }

    @Test
    void aNodeAloneNeedsTheSecretThatItHadBefore() {
        assertThat(start("n1", "a")).isEmpty();

        assertThat(start("n1", "b")).contains("it had before", "--new-secret");
        assertThat(start("n1", "b", "a")).isEmpty();
        assertThat(start("n1", "b")).isEmpty();
    }

    @Test
    void aKeyIsAddedUsedAndRemovedOneNodeAfterTheOther() {
        startAll("a");
        assertThat(start("n1", "b", "a")).contains("node n2 does not know the first key", "restart them");

        startAll("a", "b");
        assertThat(start("n1", "b", "a")).isEmpty();
        assertThat(start("n1", "b")).contains("lacks the key that node n2 uses");

        startAll("b", "a");
        startAll("b");
    }

    @Test
    void aLostSecretIsReplacedOnAllNodes() {
        startAll("a");

        NODES.forEach(node -> assertThat(start(true, node, "b")).isEmpty());
        assertThat(start("n1", "a")).contains("lacks the key");
        startAll("b");
    }
}
