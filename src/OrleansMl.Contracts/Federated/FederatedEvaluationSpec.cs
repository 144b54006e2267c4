using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Federated;

/// <summary>How rounds are evaluated.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FederatedEvaluationSpec")]
public sealed record FederatedEvaluationSpec
{
    /// <summary>The dataset on which the server evaluates the model, or null to disable evaluation on the server.</summary>
    [Id(0)]
    public DatasetVersionId? Dataset { get; init; }

    /// <summary>The split of the evaluation dataset to use: <c>train</c>, <c>validation</c> or <c>test</c>.</summary>
    [Id(1)]
    public string Split { get; init; } = "test";

    /// <summary>The number of rounds between evaluations on the server, 1 or more.</summary>
    [Id(2)]
    public int Every { get; init; } = 1;

    /// <summary>
    /// The number of rounds between evaluations on the devices, or 0 to disable them. In an evaluation round, each device evaluates the model before training it.
    /// </summary>
    [Id(3)]
    public int DevicesEvery { get; init; }
}
