using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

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

    /// <summary>The number of rounds between evaluations, 1 or more.</summary>
    [Id(2)]
    public int Every { get; init; } = 1;

    /// <summary>
    /// The number of rounds between evaluations on the devices, or 0 to disable them. In an evaluation round, each device evaluates the model before training it.
    /// </summary>
    [Id(3)]
    public int DevicesEvery { get; init; }

    /// <summary>Whether separate rounds evaluate the model on the devices' held-out examples, instead of on <see cref="Dataset"/>.</summary>
    [Id(4)]
    public bool OnDevices { get; init; }

    /// <summary>With <see cref="OnDevices"/>, the largest number of examples that one device contributes.</summary>
    [Id(5)]
    public int MaxExamples { get; init; }

    /// <summary>
    /// With <see cref="OnDevices"/>, a version that is scored on the same examples; or null. If the job's definition names an alias, this is
    /// its version at submission, and each evaluation resolves the alias again.
    /// </summary>
    [Id(6)]
    public ModelVersionId? CompareWith { get; init; }

    /// <summary>With <see cref="OnDevices"/>, the lowest value of a numeric target.</summary>
    [Id(7)]
    public double? TargetMin { get; init; }

    /// <summary>With <see cref="OnDevices"/>, the highest value of a numeric target.</summary>
    [Id(8)]
    public double? TargetMax { get; init; }

    /// <summary>
    /// With <see cref="OnDevices"/>, the fraction of devices that never train and alone evaluate, from 0 to 0.5. Null in a job of an earlier
    /// release, which compares only with <see cref="CompareWith"/>.
    /// </summary>
    [Id(9)]
    public double? HeldOut { get; init; }
}
