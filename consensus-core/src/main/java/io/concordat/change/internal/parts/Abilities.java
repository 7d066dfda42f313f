package io.concordat.change.internal.parts;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The code that a node has. Versions are listed with the oldest first.
 *
 * @param revision the newest engine revision
 * @param services the versions of each service, by its name
 * @param machines the versions of a program's machines, by the name of their type or of their group, which need not
 *     exist yet
 */
public record Abilities(
        int revision, SortedMap<String, List<String>> services, SortedMap<String, List<String>> machines) {
    public Abilities withRevision(int other) {
        return new Abilities(other, services, machines);
    }

    public ByteWriter encode(ByteWriter out) {
        out.u32(revision);
        for (SortedMap<String, List<String>> versions : List.of(services, machines)) {
            out.list(versions.entrySet(), (each, to) -> to.sized(Bytes.utf8(each.getKey()))
                    .list(each.getValue(), (version, list) -> list.sized(Bytes.utf8(version))));
        }
        return out;
    }

    public static Abilities decode(ByteReader in) throws MalformedException {
        return new Abilities(in.u32(), versions(in), versions(in));
    }

    private static SortedMap<String, List<String>> versions(ByteReader in) throws MalformedException {
        SortedMap<String, List<String>> versions = new TreeMap<>();
        for (int left = in.count(8); left > 0; left--) {
            versions.put(text(in), in.list(4, Abilities::text));
        }
        return versions;
    }

    public static String text(ByteReader in) throws MalformedException {
        return in.sized(in.remaining()).toUtf8();
    }
}
