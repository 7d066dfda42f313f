package io.concordat.node.internal.founding;

import io.concordat.bytes.Bytes;
import io.concordat.files.ConfigRefused;
import io.concordat.remote.internal.forming.LineKind;
import io.concordat.remote.internal.forming.Peer;
import io.concordat.remote.internal.forming.SignedLine;
import java.util.List;

/**
 * What one founder publishes, or a member that joins later. Methods refuse with {@link ConfigRefused}.
 *
 * @param revision the newest engine revision of its release
 * @param programKey with which the program that hosts the member is a client
 */
public record Founder(Peer peer, int revision, Bytes nonce, Bytes programKey, Bytes key) {

    public static Founder read(String text, String source) {
        SignedLine line = SignedLine.read(text, source, LineKind.FOUNDER);
        List<String> fields = line.fields();
        return new Founder(
                parsePeer(fields.get(0)),
                Integer.parseInt(fields.get(1)),
                Bytes.fromHex(fields.get(2)),
                Bytes.fromHex(fields.get(3)),
                line.key());
    }

    static Peer parsePeer(String member) {
        Peer peer = Peer.parse(member);
        Peer.requireMeant(member);
        // Commands accept a member's name or its number, so a founder must not be named like another's number.
        if (peer.name().matches("\\d*")) {
            throw ConfigRefused.usage("the founder " + peer + " needs a name that is not a number", "NAME=HOST:PORT");
        }
        return peer;
    }

    List<String> fields() {
        return List.of(peer.toString(), Integer.toString(revision), nonce.toHex(), programKey.toHex());
    }

    String name() {
        return peer.name();
    }
}
