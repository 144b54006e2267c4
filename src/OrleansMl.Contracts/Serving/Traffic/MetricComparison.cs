namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>A comparison of two versions on one metric.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.MetricComparison")]
public sealed record MetricComparison
{
    /// <summary>The name of the compared metric: <c>error_rate</c>, <c>latency_seconds</c>, <c>outcome</c>, or a metric on ground truth such as <c>mase</c>.</summary>
    [Id(0)]
    public required string Metric { get; init; }

    /// <summary>The significance test that was used: <c>two-proportion z</c> or <c>Welch t</c>.</summary>
    [Id(1)]
    public required string Test { get; init; }

    /// <summary>The number of observations for the baseline version.</summary>
    [Id(2)]
    public required long BaselineCount { get; init; }

    /// <summary>The number of observations for the candidate version.</summary>
    [Id(3)]
    public required long CandidateCount { get; init; }

    /// <summary>The baseline's mean.</summary>
    [Id(4)]
    public required double Baseline { get; init; }

    /// <summary>The candidate's mean.</summary>
    [Id(5)]
    public required double Candidate { get; init; }

    /// <summary>The candidate's mean minus the baseline's mean.</summary>
    [Id(6)]
    public required double Difference { get; init; }

    /// <summary>The lower bound of the confidence interval for the difference between the means.</summary>
    [Id(7)]
    public required double Low { get; init; }

    /// <summary>The upper bound of the confidence interval for the difference between the means.</summary>
    [Id(8)]
    public required double High { get; init; }

    /// <summary>The test statistic, z or t.</summary>
    [Id(9)]
    public required double Statistic { get; init; }

    /// <summary>The two-sided p-value. It is valid only if you choose the sample size in advance and check the result once.</summary>
    [Id(10)]
    public required double PValue { get; init; }

    /// <summary>
    /// The p-value of the mixture sequential probability ratio test (mSPRT). This p-value stays valid even if you check it repeatedly or
    /// stop the experiment early.
    /// </summary>
    [Id(11)]
    public required double AlwaysValidPValue { get; init; }

    /// <summary>
    /// Whether the difference is statistically significant at the requested confidence level. At 0.95, for example,
    /// <see cref="AlwaysValidPValue"/> must be below 0.05.
    /// </summary>
    [Id(12)]
    public required bool Significant { get; init; }

    /// <summary>For a metric on ground truth, whether the better version has the lower value; otherwise null.</summary>
    [Id(13)]
    public bool? LowerIsBetter { get; init; }
}
