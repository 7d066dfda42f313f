package io.concordat.files;

import io.concordat.change.ClusterMember;
import io.concordat.change.internal.MemberNames;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * {@code addresses.toml} beside {@code cluster.toml}: where one node or client finds members, whatever the cluster has
 * agreed on. An address decides no result, and a wrong one may prevent the agreement that would correct it.
 *
 * @param entries by the number or the name of a member; port 0 keeps its agreed ports
 */
public record AddressOverrides(SortedMap<String, HostAddress> entries) {
    public static final String NAME = "addresses.toml";
    public static final AddressOverrides NONE = new AddressOverrides(new TreeMap<>());
    private static final String EXAMPLE = "lines such as 2 = \"n2.example:7400\", with the number or name of a member";

    public AddressOverrides {
        entries = Collections.unmodifiableSortedMap(new TreeMap<>(entries));
    }

    /** {@link #NONE} if {@code directory} has no such file. Throws {@link ConfigRefused}. */
    public static AddressOverrides read(Path directory) {
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return NONE;
        }
        SortedMap<String, HostAddress> entries = new TreeMap<>();
        String text = TomlFile.content(file);
        try {
            TomlFile.parse(text, NAME, false)
                    .texts()
                    .forEach((member, address) -> entries.put(
                            MemberNames.isNumber(member) ? Integer.toString(Integer.parseInt(member)) : member,
                            address(address)));
        } catch (ConfigRefused e) {
            throw ConfigRefused.usage(
                    file + ": " + String.valueOf(e.getMessage()).replace(NAME + ": ", ""), EXAMPLE);
        }
        return new AddressOverrides(entries);
    }

    private static HostAddress address(String text) {
        HostAddress address = HostAddress.parse(text, -1);
        if (address.port() == 0 || address.port() > 65_534) {
            throw ConfigRefused.usage("'" + text + "' needs a port from 1 to 65534, or none", EXAMPLE);
        }
        return new HostAddress(address.host(), Math.max(0, address.port()));
    }

    /** {@code member} at its address in the file, if it has one. Clients use the port after that for peers. */
    public Optional<ClusterMember> of(ClusterMember member) {
        return keys(member).stream()
                .flatMap(key -> Stream.ofNullable(entries.get(key)))
                .findFirst()
                .map(to -> to.port() == 0
                        ? member.at(to.host(), member.peerPort(), member.clientPort())
                        : member.at(to.host(), to.port(), to.port() + 1));
    }

    /** The entries that stand for none of {@code members}. */
    public List<String> unused(List<ClusterMember> members) {
        return entries.keySet().stream()
                .filter(key -> members.stream().noneMatch(member -> keys(member).contains(key)))
                .toList();
    }

    private static List<String> keys(ClusterMember member) {
        String number = Integer.toString(member.node());
        return member.name().isEmpty() || MemberNames.isNumber(member.name())
                ? List.of(number)
                : List.of(number, member.name());
    }
}
