namespace OrleansMl.Contracts.Training;

/// <summary>An input or output of the model that a configuration would train.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RunCheckFeature")]
public sealed record RunCheckFeature
{
    /// <summary>The feature's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The dataset column that supplies the feature's values.</summary>
    [Id(1)]
    public required string Column { get; init; }

    /// <summary>The feature's type, such as <c>number</c>, <c>category</c> or <c>binary</c>.</summary>
    [Id(2)]
    public required string Type { get; init; }

    /// <summary>
    /// A summary of the column's values. It shows either their range, or how many distinct values there are and which are most frequent.
    /// </summary>
    [Id(3)]
    public required string Values { get; init; }

    /// <summary>The number of values that represent this input or output in the network.</summary>
    [Id(4)]
    public required int Width { get; init; }
}
