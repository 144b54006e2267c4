namespace OrleansMl.Contracts.Privacy;

/// <summary>A dataset's privacy budget, and the list of runs that have spent it. A charge to the privacy budget is never removed.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetPrivacy")]
public sealed record DatasetPrivacy
{
    /// <summary>Whether the dataset's rows are currently protected. The value is false after the owner has removed the privacy protection.</summary>
    [Id(0)]
    public required bool IsPrivate { get; init; }

    /// <summary>The dataset's privacy budget, and the information about the data that its owner has declared public.</summary>
    [Id(1)]
    public required PrivacyPolicy Policy { get; init; }

    /// <summary>What each run has spent from the privacy budget, oldest first.</summary>
    [Id(2)]
    public IReadOnlyList<BudgetCharge> Charges { get; init; } = [];

    /// <summary>The total ε that training runs have spent from the dataset's privacy budget.</summary>
    public double SpentEpsilon =>
        (double)Charges.Sum(charge => DecimalDigits.ToDecimal(charge.Epsilon));

    /// <summary>The total δ that training runs have spent from the dataset's privacy budget.</summary>
    public double SpentDelta =>
        (double)Charges.Sum(charge => DecimalDigits.ToDecimal(charge.Delta));
}
