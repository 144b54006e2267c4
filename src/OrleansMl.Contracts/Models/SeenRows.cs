using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Models;

/// <summary>
/// The rows that a model version or one of its ancestors was trained on: all rows of <see cref="Dataset"/> except the held-out ones. A row
/// that may have been trained on counts as seen.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.SeenRows")]
public sealed record SeenRows
{
    /// <summary>The dataset version. For rows that were joined with features, it is their source.</summary>
    [Id(0)]
    public required Datasets.DatasetVersionId Dataset { get; init; }

    /// <summary>
    /// The first dataset version whose test rows are held out; null if no row is held out. If the dataset is split by time, it is null
    /// unless all rows of the earlier dataset versions were seen, even those after <see cref="Until"/>.
    /// </summary>
    [Id(1)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? HeldOutFrom { get; init; }

    /// <summary>The last dataset version whose test rows are held out; null if <see cref="HeldOutFrom"/> is.</summary>
    [Id(2)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? HeldOutThrough { get; init; }

    /// <summary>Whether the validation rows of those dataset versions are held out too.</summary>
    [Id(3)]
    public bool HoldsOutValidation { get; init; }

    /// <summary>For a dataset that is split by time: the end of the seen rows. Null if no row is held out, or for another split.</summary>
    [Id(4)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Datasets.SplitBoundary? Until { get; init; }

    /// <summary>Whether it has learned open rows. Later dataset versions may add those to the training split, which then counts as seen.</summary>
    [Id(5)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IncludesOpenRows { get; init; }
}
