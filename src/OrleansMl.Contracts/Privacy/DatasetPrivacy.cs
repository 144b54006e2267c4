namespace OrleansMl.Contracts.Privacy;

/// <summary>A dataset's privacy budget and its ledger. The ledger is permanent.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetPrivacy")]
public sealed record DatasetPrivacy
{
    /// <summary>Whether the rows are protected; false after the owner has lifted the protection.</summary>
    [Id(0)]
    public required bool IsPrivate { get; init; }

    /// <summary>The budget and the public declarations.</summary>
    [Id(1)]
    public required PrivacyPolicy Policy { get; init; }

    /// <summary>The ledger, oldest charge first.</summary>
    [Id(2)]
    public IReadOnlyList<BudgetCharge> Charges { get; init; } = [];

    /// <summary>The sum of the charges' ε.</summary>
    public double SpentEpsilon => (double)Charges.Sum(charge => (decimal)charge.Epsilon);

    /// <summary>The sum of the charges' δ.</summary>
    public double SpentDelta => (double)Charges.Sum(charge => (decimal)charge.Delta);
}
