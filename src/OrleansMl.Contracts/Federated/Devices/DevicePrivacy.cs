namespace OrleansMl.Contracts.Federated;

/// <summary>The clipping and noise that a device applies to its update before sending it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DevicePrivacy")]
public sealed record DevicePrivacy
{
    /// <summary>The Euclidean norm to which the update is clipped.</summary>
    [Id(0)]
    public required double Clip { get; init; }

    /// <summary>The standard deviation of the noise per value, as a multiple of <see cref="Clip"/>; 0 if the server adds the noise.</summary>
    [Id(1)]
    public double Noise { get; init; }
}
