using System.Text.Json;

namespace OrleansMl.Client.Features;

/// <summary>The result of a feature read.</summary>
/// <param name="Snapshot">The snapshot of the feature store from which all values were read.</param>
/// <param name="Rows">The feature values by name, for each requested row.</param>
public sealed record FeatureRows(
    long Snapshot,
    IReadOnlyList<IReadOnlyDictionary<string, JsonElement>> Rows
);
