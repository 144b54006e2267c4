using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Training;

/// <summary>The result of a dry run of a training configuration; nothing is trained.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RunCheck")]
public sealed record RunCheck
{
    /// <summary>The run's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The model name under which the run would register a new version.</summary>
    [Id(1)]
    public required string Model { get; init; }

    /// <summary>The dataset version that would be used for training.</summary>
    [Id(2)]
    public required DatasetVersionId Dataset { get; init; }

    /// <summary>The number of rows in each split: <c>train</c>, <c>validation</c> and <c>test</c>.</summary>
    [Id(3)]
    public required IReadOnlyDictionary<string, long> Rows { get; init; }

    /// <summary>The model's inputs.</summary>
    [Id(4)]
    public required IReadOnlyList<RunCheckFeature> Inputs { get; init; }

    /// <summary>The model's outputs.</summary>
    [Id(5)]
    public required IReadOnlyList<RunCheckFeature> Outputs { get; init; }

    /// <summary>The number of trainable parameters.</summary>
    [Id(6)]
    public required long Parameters { get; init; }

    /// <summary>The complete configuration as YAML. Settings that you omitted are filled in, including those inferred from the data.</summary>
    [Id(7)]
    public required string Configuration { get; init; }

    /// <summary>Notes to read before training, one sentence each. For example, a note can list excluded columns, or warn that the new version would break existing callers.</summary>
    [Id(8)]
    public IReadOnlyList<string> Notes { get; init; } = [];
}
