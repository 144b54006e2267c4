namespace OrleansMl.Core.Federated;

/// <summary>A device as the registry knows it.</summary>
public sealed record DeviceRow
{
    /// <summary>Its number, from 1.</summary>
    public required long Number { get; init; }

    /// <summary>Its <see cref="LabelSet"/>.</summary>
    public required int LabelSet { get; init; }

    /// <summary>Whether it may take part.</summary>
    public DeviceStatus Status { get; init; }

    /// <summary>Refusals of its updates for their content.</summary>
    public int Refusals { get; init; }

    /// <summary>The day of its last registration, renewal or part in a round, UTC.</summary>
    public DateOnly Seen { get; init; }

    /// <summary>The day of its last part in a round, UTC; null: none yet.</summary>
    public DateOnly? LastRound { get; init; }

    /// <summary>Rounds that it took part in.</summary>
    public int Rounds { get; init; }

    /// <summary>By the refusals of the last 30 days, over 0 to 1; see <see cref="Federated.Rounds.Screening.Reputation"/>.</summary>
    public double Reputation { get; init; } = 1;

    /// <summary>What it spent of its privacy over all jobs, as zero-concentrated differential privacy's ρ.</summary>
    public double PrivacyRho { get; init; }

    /// <summary>Bytes of weights that it got, over all jobs.</summary>
    public long BytesDown { get; init; }

    /// <summary>Bytes of updates that the device sent, including rejected ones.</summary>
    public long BytesUp { get; init; }
}
