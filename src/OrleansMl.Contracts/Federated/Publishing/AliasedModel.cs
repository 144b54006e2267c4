namespace OrleansMl.Contracts.Federated;

/// <summary>The version that a device predicts with, as it gets it from <c>/fl/v1/models/MODEL@ALIAS</c>.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AliasedModel")]
public sealed record AliasedModel
{
    /// <summary>The format of the safetensors file that an app bundles.</summary>
    public const string FileFormat = "oml-device-model/1";

    /// <summary>The key of <see cref="FileFormat"/> in that file's metadata.</summary>
    public const string FormatKey = "format";

    /// <summary>The key of this record's JSON in that file's metadata.</summary>
    public const string ModelKey = "model";

    /// <summary>The model's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The alias.</summary>
    [Id(1)]
    public required string Alias { get; init; }

    /// <summary>The version for this device. If it is null, the device keeps the version that it has.</summary>
    [Id(2)]
    public int? Version { get; init; }

    /// <summary>The version's shared tensors and graphs.</summary>
    [Id(3)]
    public DevicePlanModel? Model { get; init; }

    /// <summary>The version's weights, in safetensors format.</summary>
    [Id(4)]
    public DeviceFile? Weights { get; init; }

    /// <summary>The model's current job for this device, or null if there is none.</summary>
    [Id(5)]
    public string? Job { get; init; }

    /// <summary>The reason why there is no <see cref="Version"/>.</summary>
    [Id(6)]
    public string? Reason { get; init; }

    /// <summary>The time after which an idle device should request the model again.</summary>
    [Id(7)]
    public double RetryAfterSeconds { get; init; }

    /// <summary>The training settings of the job that published the version, with which a device can fit its personal weights.</summary>
    [Id(8)]
    public DeviceWork? Work { get; init; }

    /// <summary>
    /// The jobs whose personal weights suit the version, newest first: the one that registered it, and those that its start came from. Null
    /// if they are unknown.
    /// </summary>
    [Id(70)]
    public IReadOnlyList<string>? TrainedBy { get; init; }
}
