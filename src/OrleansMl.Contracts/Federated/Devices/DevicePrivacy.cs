namespace OrleansMl.Contracts.Federated;

/// <summary>The clipping and noise that a device applies to its update before sending it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DevicePrivacy")]
public sealed record DevicePrivacy
{
    /// <summary>The Euclidean norm to which the update is clipped.</summary>
    [Id(0)]
    public required double Clip { get; init; }

    /// <summary>
    /// The standard deviation of the noise that the device adds to each value, as a multiple of <see cref="Clip"/>. The value is 0 if the
    /// server adds the noise instead.
    /// </summary>
    [Id(1)]
    public double Noise { get; init; }
}
