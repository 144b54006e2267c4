using System.ComponentModel;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>A request to score a dataset with a model, before names are resolved to versions.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.BatchAsk")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BatchAsk
{
    /// <summary>The model's name.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>
    /// A version number, an alias or <c>latest</c>. An empty string selects the version that is served by default, ignoring any traffic
    /// split.
    /// </summary>
    [Id(1)]
    public string Reference { get; init; } = "";

    /// <summary>The dataset's name.</summary>
    [Id(2)]
    public required string Dataset { get; init; }

    /// <summary>The dataset version; null for the latest.</summary>
    [Id(3)]
    public int? DatasetVersion { get; init; }

    /// <summary><c>train</c>, <c>validation</c> or <c>test</c>; null: all rows.</summary>
    [Id(4)]
    public string? Split { get; init; }

    /// <summary>The dataset columns to include with the outputs.</summary>
    [Id(5)]
    public IReadOnlyList<string> Keep { get; init; } = [];

    /// <summary>The prefix for the names of output columns; at most 50 characters.</summary>
    [Id(6)]
    public string Prefix { get; init; } = "";

    /// <summary>The dataset that receives the scored rows as a new version; null produces files to download.</summary>
    [Id(7)]
    public string? Output { get; init; }

    /// <summary>The number of rows between progress checkpoints, 1 to 1,000,000; null derives it from the width and number of rows.</summary>
    [Id(8)]
    public int? ChunkRows { get; init; }

    /// <summary>How long the result is retained after the job ends, 1 minute to 3,650 days; null for the silo's default.</summary>
    [Id(9)]
    public TimeSpan? KeepFor { get; init; }
}
