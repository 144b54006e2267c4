using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Publishing;

/// <summary>A model version as devices get it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DeviceVersion")]
public sealed record DeviceVersion
{
    [Id(0)]
    public int Number { get; init; }

    /// <summary>Null until a job has published the version, or it has been packaged.</summary>
    [Id(1)]
    public DeviceVersionFiles? Files { get; init; }

    /// <summary>The cohorts of the jobs that started from the version or registered it. Their devices could download its weights anyway.</summary>
    [Id(2)]
    public IReadOnlyDictionary<string, CohortSpec> Jobs { get; init; } =
        new Dictionary<string, CohortSpec>();

    /// <summary>The reason why the latest attempt to package the version failed.</summary>
    [Id(3)]
    public string? Error { get; init; }
}
