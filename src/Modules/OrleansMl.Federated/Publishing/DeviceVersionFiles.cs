using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Publishing;

/// <summary>The graphs and weights with which a device predicts as a model version does.</summary>
/// <param name="Graphs">The manifest and the files that it names.</param>
/// <param name="Work">The training settings of the job that made the files, if one did.</param>
[GenerateSerializer, Immutable]
[Alias("oml.DeviceVersionFiles")]
public sealed record DeviceVersionFiles(
    [property: Id(0)] DevicePlanModel Model,
    [property: Id(1)] DeviceFile Weights,
    [property: Id(2)] IReadOnlyList<DeviceFile> Graphs,
    [property: Id(3)] DeviceWork? Work
)
{
    /// <inheritdoc cref="AliasedModel.TrainedBy"/>
    [Id(70)]
    public IReadOnlyList<string>? TrainedBy { get; init; }

    /// <summary>The examples that the strategy <c>newton</c> has put into the weights, or null if that is unknown.</summary>
    [Id(71)]
    public double? Examples { get; init; }

    public IEnumerable<DeviceFile> All() => Graphs.Append(Weights).Distinct();
}
