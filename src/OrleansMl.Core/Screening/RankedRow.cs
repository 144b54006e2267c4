using OrleansMl.Contracts.Datasets.Screening;

namespace OrleansMl.Core.Screening;

/// <summary>A row of a <see cref="RowRanking"/>.</summary>
/// <param name="Index">Its position among the labeled rows.</param>
/// <param name="Suggested">The class that is suggested for it.</param>
/// <param name="Score">The probability that its label is wrong.</param>
/// <param name="Reason">Why it is flagged; null if it is not.</param>
public readonly record struct RankedRow(
    int Index,
    int Suggested,
    double Score,
    SuspectReason? Reason
);
