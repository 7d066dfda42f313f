package io.concordat.benchmark.zookeeper;

import io.concordat.benchmark.load.Loopback;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** One of three servers of ZooKeeper. Arguments: its number from 0, the base port, its directory. */
public final class ZookeeperMember {
    static final int MEMBERS = 3;

    private ZookeeperMember() {}

    public static void main(String[] arguments) throws IOException {
        int self = Integer.parseInt(arguments[0]);
        int basePort = Integer.parseInt(arguments[1]);
        Path directory = Path.of(arguments[2]);
        Properties settings = new Properties();
        settings.setProperty("dataDir", directory.toString());
        settings.setProperty("tickTime", "2000");
        settings.setProperty("initLimit", "10");
        settings.setProperty("syncLimit", "5");
        settings.setProperty("clientPortAddress", Loopback.HOST);
        settings.setProperty("clientPort", Integer.toString(basePort + self));
        // The default allows 60 connections from one address.
        settings.setProperty("maxClientCnxns", "0");
        // It would listen on all addresses.
        settings.setProperty("admin.enableServer", "false");
        for (int member = 0; member < MEMBERS; member++) {
            int quorumPort = basePort + MEMBERS + member;
            settings.setProperty("server." + (member + 1), Loopback.at(quorumPort) + ":" + (quorumPort + MEMBERS));
        }
        Path file = directory.resolve("zoo.cfg");
        try (OutputStream out = Files.newOutputStream(file)) {
            settings.store(out, null);
        }
        Files.writeString(directory.resolve("myid"), Integer.toString(self + 1));
        // The next call never returns. The client waits for the election.
        System.out.println("ready");
        QuorumPeerMain.main(new String[] {file.toString()});
    }
}
