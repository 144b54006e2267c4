namespace OrleansMl.Contracts.Federated;

/// <summary>The privacy budget that a job has spent.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PrivacySpent")]
public sealed record PrivacySpent
{
    /// <summary>The privacy loss ε that the job has accumulated so far.</summary>
    [Id(0)]
    public required double Epsilon { get; init; }

    /// <summary>The δ of the job's (ε, δ)-differential privacy guarantee.</summary>
    [Id(1)]
    public required double Delta { get; init; }

    /// <summary>
    /// The noise settings of past rounds, from which ε is computed. After a restart, the privacy accountant recomputes ε from
    /// these records.
    /// </summary>
    [Id(2)]
    public IReadOnlyList<PrivacyCharge> Charges { get; init; } = [];
}
