package io.concordat.engine.internal.execution;

import io.concordat.api.Codec;
import io.concordat.api.StateMachine;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * What one version of a machine stores in a typed map.
 *
 * @param parts as in {@link Codec#describeFormat}
 * @param premature those parts that belong to a later version
 */
public record MapFormat(String version, String map, SortedMap<String, String> parts, List<String> premature) {
    /** Empty if the codec does not describe its format. */
    public static Optional<MapFormat> of(StateMachine owner, String map, Codec<?> values) {
        try {
            SortedMap<String, String> parts = values.describeFormat();
            if (parts.isEmpty()) {
                return Optional.empty();
            }
            String version = owner.version();
            SortedMap<String, String> ofVersion = values.asOf(version).describeFormat();
            return Optional.of(new MapFormat(
                    version,
                    map,
                    parts,
                    parts.keySet().stream()
                            .filter(part -> !ofVersion.containsKey(part))
                            .toList()));
        } catch (RuntimeException e) {
            // The machine itself needs none of these calls, so their failure must not change its results.
            return Optional.empty();
        }
    }

    public Optional<String> mistake() {
        return premature.isEmpty()
                ? Optional.empty()
                : Optional.of("In version " + version + ", the codec of the map '" + map + "' has " + premature
                        + " of a later version, so this program may store other bytes than the previous one. Add"
                        + " .asOf(version()) to that codec before you deploy it to further members.");
    }
}
