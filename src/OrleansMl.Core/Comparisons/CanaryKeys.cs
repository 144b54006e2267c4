using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Comparisons;

/// <summary>Settings for a gradual canary rollout.</summary>
public sealed record CanaryKeys
{
    /// <summary>With the default hold of 10 minutes, this is one day.</summary>
    private const int IdleHolds = 144;

    private const long DefaultMinFeedback = 100;

    private static readonly TimeSpan DefaultMaxWait = TimeSpan.FromDays(1);

    /// <summary>The fraction of traffic at each step.</summary>
    [Key("The fraction of traffic that the canary receives at each step.")]
    [Range(0, 1, Above = true)]
    [Count(1, 20)]
    public IReadOnlyList<double> Steps { get; init; } = [0.01, 0.1, 0.5, 1];

    /// <summary>How long a step lasts.</summary>
    [Key("Minimum duration of each step of the canary rollout.", Unset = "10m")]
    [Form(typeof(DurationRule))]
    public TimeSpan Hold { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The minimum number of requests per step.</summary>
    [Key("Minimum number of requests that the canary serves in each step.")]
    [Range(1, 1e9)]
    public long MinRequests { get; init; } = 200;

    /// <summary>How long a step waits for the minimum number of requests.</summary>
    [Key(
        "How long each step waits for the minimum number of requests. After that, the step is evaluated on the requests received so far, even if there are none.",
        Unset = "1d. If the model receives no requests at all, the version is promoted untested after an idle timeout. The idle timeout is 144 times 'hold', up to 1d. It is never shorter than 'hold'"
    )]
    [Form(typeof(DurationRule))]
    public TimeSpan? MaxWait { get; init; }

    /// <summary>How much worse the new version's outcomes may be.</summary>
    [Key(
        "Roll back if the new version is worse by more than this, in the mean outcome or in the metric on ground truth.",
        Unset = "outcomes decide nothing"
    )]
    [Range(0, double.PositiveInfinity)]
    public double? MaxQualityDrop { get; init; }

    /// <summary>The metric on ground truth.</summary>
    [Key(
        "The metric on ground truth that 'max_quality_drop' limits.",
        Unset = "the task's main metric"
    )]
    public string? QualityMetric { get; init; }

    /// <summary>The minimum number of outcomes per version.</summary>
    [Key(
        "How many outcomes of each version a step waits for, if 'max_quality_drop' is set.",
        Unset = "100"
    )]
    [Range(1, 1e9)]
    public long? MinFeedback { get; init; }

    /// <summary>Returns after how long without any request to the model the remaining steps are skipped; null if <see cref="MaxWait"/> says how long to wait.</summary>
    public TimeSpan? GetIdleTimeout() =>
        MaxWait is null
            ? TimeSpan.FromSeconds(
                Math.Max(
                    Hold.TotalSeconds,
                    Math.Min(IdleHolds * Hold.TotalSeconds, DefaultMaxWait.TotalSeconds)
                )
            )
            : null;

    /// <summary>Converts the settings to a traffic policy's canary section.</summary>
    /// <param name="alias">The alias that the version receives on promotion.</param>
    public CanaryPolicy ToPolicy(int version, string alias) =>
        new()
        {
            Version = $"{version}",
            Alias = alias,
            Steps = Steps,
            HoldSeconds = Hold.TotalSeconds,
            MinRequests = MinRequests,
            MaxQualityDrop = MaxQualityDrop,
            QualityMetric = QualityMetric,
            MinFeedback = MinFeedback ?? DefaultMinFeedback,
            MaxWaitSeconds = (MaxWait ?? DefaultMaxWait).TotalSeconds,
        };
}
