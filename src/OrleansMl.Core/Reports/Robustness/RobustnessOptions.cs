using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>The settings of a report's attacks.</summary>
public sealed record RobustnessOptions
{
    /// <summary>The attack strength.</summary>
    [Key(
        "The largest change of each value (L∞): for pixels on a scale of 0 to 1, for numbers and vectors in standard deviations of their column."
    )]
    [Range(0, 10, Above = true)]
    public double Epsilon { get; init; } = 0.1;

    /// <summary>The steps of PGD.</summary>
    [Key("The number of gradient steps of PGD.")]
    [Range(2, 1_000)]
    public int Steps { get; init; } = 20;

    /// <summary>The predictions per row that a query attack may use.</summary>
    [Key("The number of predictions per row that a query attack may use.")]
    [Range(10, 10_000)]
    public int Queries { get; init; } = 100;

    /// <summary>The most rows to attack.</summary>
    [Key(
        "The largest number of rows to attack.",
        Unset = "200 in the short report, 1,000 in the full report"
    )]
    [Range(20, 100_000)]
    public int? Rows { get; init; }
}
