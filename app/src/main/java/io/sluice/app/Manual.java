package io.sluice.app;

import io.sluice.config.ConfigReference;

/** The manual page of the node's commands. */
final class Manual {
    static final String SYNOPSIS = """
        SYNOPSIS
          sluice up [--config FILE] [--data DIR] [--SETTING VALUE …] [--replace] [--new-secret]
          sluice config print [--config FILE] [--SETTING VALUE …]
          sluice log verify DIR
          sluice migrate OLD… NEW --release DIR
          sluice restore BACKUPS NEW --secret FILE [--id ID] [--nodes ID,…] [--replicas N] [--cluster-name NAME]
          sluice recover SURVIVOR… NEW [--accept-loss] [the options of restore, except --id]
        """;

    private static final String DESCRIPTION = """

        DESCRIPTION
          up             runs a node until it gets SIGTERM or SIGINT. It prints one line on stdout once it serves.
          config print   shows the settings in force, and where each comes from.
          log verify     checks every record of a data folder that no node runs on.
          migrate        turns the stopped data folders OLD of format 0 into NEW; see docs/operations/format-0.md.
          restore        makes data folders in NEW from a backup in a folder or at s3://; see docs/operations/data.md.
          recover        makes them from the stopped survivors of a cluster that has lost its majority.

        OPTIONS
          --config FILE  YAML file with settings; else SLUICE_CONFIG. deploy/sluice.yaml is an example.
          --data DIR     folder of everything the node keeps (default: data)
          --replace      the node's data folder was lost: bring it back from the other nodes of the cluster
          --release DIR  of migrate: the built release that wrote OLD
          --secret FILE  of restore: the cluster.secret of the former cluster
          --id ID        of restore: the backup to use (default: the newest)
          --nodes ID,…   of restore: the new nodes (default: the former ones)
          --replicas N   of restore: nodes for each shard (default: as before, or 3 where one node grows)
          --hold-expiry  of restore: keep messages past their time, until `sluice expiry release`
          --accept-loss  of recover: without it, the command only says what may be lost
          --new-secret   the file of cluster.secretKey was lost on all nodes: start with another one

        SETTINGS
          Defaults, over them the file, over it the environment, over it the command line. gateway.tcpPort is
          --gateway-tcp-port here and SLUICE_GATEWAY_TCP_PORT in the environment.

        """;

    private static final String END = """

        ENVIRONMENT
          SLUICE_HEAP    heap of the node (default: 512m)

        FILES
          DATA/admin.token     the operator's token, made at the first start without admin.token or admin.tokenFile
          DATA/cluster.secret  the secret that the nodes of a cluster share, unless cluster.secretKey names another file

        EXIT STATUS
          0 ended as it was told to, 1 refused to start or had to end (the last lines on stderr say why), 2 the command
          line is wrong
        """;

    private Manual() {}

    static String text() {
        return "NAME\n  sluice up, config, log, migrate - run a node, show settings, check or migrate data\n\n"
                + SYNOPSIS + DESCRIPTION + ConfigReference.flags().indent(2) + END;
    }
}
