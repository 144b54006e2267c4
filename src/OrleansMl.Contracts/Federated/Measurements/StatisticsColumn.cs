using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Federated;

/// <summary>A column of the devices' examples: a number with a range, or a category with its values.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.StatisticsColumn")]
public sealed record StatisticsColumn
{
    /// <summary>The column's name in the devices' examples.</summary>
    [Id(0)]
    [Key("The column's name in the devices' examples.")]
    [Text("a column's name", 200)]
    public required string Name { get; init; }

    /// <summary>A number's lowest value. Lower values count as this one.</summary>
    [Id(1)]
    [Key("A number's lowest value. Lower values count as this one.", Unset = "none")]
    [Range(-1e15, 1e15)]
    public double? Min { get; init; }

    /// <summary>A number's highest value. Higher values count as this one.</summary>
    [Id(2)]
    [Key("A number's highest value. Higher values count as this one.", Unset = "none")]
    [Range(-1e15, 1e15)]
    public double? Max { get; init; }

    /// <summary>The number of equally wide bins in which devices count a number; null for bins that get finer towards 0.</summary>
    [Id(3)]
    [Key(
        "The number of equally wide bins in which devices count a number.",
        Unset = "200, or 20 with differential privacy, and finer ones towards 0"
    )]
    [Range(1, 2_000)]
    public int? Bins { get; init; }

    /// <summary>A category's values; empty for a number. A boolean's values are <c>true</c> and <c>false</c>.</summary>
    [Id(4)]
    [Key("A category's values. A boolean's values are 'true' and 'false'.", Unset = "none")]
    [Count(1, 1_000)]
    [Text("a category's value", 200)]
    public IReadOnlyList<string> Values { get; init; } = [];
}
