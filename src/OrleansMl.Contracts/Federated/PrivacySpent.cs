namespace OrleansMl.Contracts.Federated;

/// <summary>The privacy budget that a job has spent.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PrivacySpent")]
public sealed record PrivacySpent
{
    /// <summary>ε so far.</summary>
    [Id(0)]
    public required double Epsilon { get; init; }

    /// <summary>The δ for which ε holds.</summary>
    [Id(1)]
    public required double Delta { get; init; }

    /// <summary>The charges from which ε is computed; the accountant replays them after a restart.</summary>
    [Id(2)]
    public IReadOnlyList<PrivacyCharge> Charges { get; init; } = [];
}
