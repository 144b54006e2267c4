namespace OrleansMl.Core.Federated;

/// <summary>A device's registry record.</summary>
public sealed record DeviceRow
{
    /// <summary>The device number, starting at 1.</summary>
    public required long Number { get; init; }

    public required int LabelSet { get; init; }

    public DeviceStatus Status { get; init; }

    /// <summary>The status that a forgotten device gets if it rejoins; null for other devices, and once its hash has expired.</summary>
    public DeviceStatus? KeptStatus { get; init; }

    /// <summary>The number of updates rejected for their content.</summary>
    public int Refusals { get; init; }

    /// <summary>The UTC date of the last registration, renewal or participation.</summary>
    public DateOnly Seen { get; init; }

    /// <summary>The UTC date of the last participation in a round, or null if none.</summary>
    public DateOnly? LastRound { get; init; }

    /// <summary>The number of rounds participated in.</summary>
    public int Rounds { get; init; }

    /// <summary>By the refusals of the last 30 days, over 0 to 1; see <see cref="Federated.Rounds.Screening.Reputation"/>.</summary>
    public double Reputation { get; init; } = 1;

    /// <summary>The privacy budget spent across all jobs, as ρ of zero-concentrated differential privacy.</summary>
    public double PrivacyRho { get; init; }

    /// <summary>Bytes of weights downloaded across all jobs.</summary>
    public long BytesDown { get; init; }

    /// <summary>Bytes of updates that the device sent, including rejected ones.</summary>
    public long BytesUp { get; init; }
}
