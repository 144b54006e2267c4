using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Federated.Core.Trends;

/// <summary>A job's recent progress. It derives only from results that the job has released, so it costs no privacy budget.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.JobTrend")]
public sealed record JobTrend
{
    private const int MaxScores = 20;
    private const int MaxNorms = 8;
    private const int FirstRounds = 3;

    /// <summary>The latest evaluations, oldest first.</summary>
    [Id(0)]
    public IReadOnlyList<TrendScore> Scores { get; init; } = [];

    /// <summary>The dataset and split of <see cref="Scores"/>.</summary>
    [Id(1)]
    public string? Rows { get; init; }

    /// <summary>The norms of the latest rounds' weight changes, oldest first.</summary>
    [Id(2)]
    public IReadOnlyList<double> Norms { get; init; } = [];

    /// <summary>The largest norm of the first rounds.</summary>
    [Id(3)]
    public double InitialNorm { get; init; }

    /// <summary>The latest evaluation's comparisons with a constant and with the job's start.</summary>
    [Id(4)]
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Adds a successful round.</summary>
    /// <param name="rounds">The number of successful training rounds, including this one.</param>
    public JobTrend Add(RoundRecord round, FederatedSpec spec, int rounds)
    {
        var result = round.Result!;
        var next = round.Measured is null ? AddNorm(result.UpdateNorm) : this;
        if (
            result.Evaluations is not [var evaluation, ..]
            || LossMetrics.Of(evaluation.Metrics) is not [var metric, ..]
        )
            return next;

        // Scores on another dataset are not comparable.
        var rows = $"{spec.Evaluation?.Dataset}/{evaluation.Split}";
        var earlier = rows == Rows ? Scores : [];
        var isNoisy = spec is { Privacy: not null, Evaluation.OnDevices: true };
        return next with
        {
            Scores = [.. earlier.Append(ToScore(evaluation, metric, rounds)).TakeLast(MaxScores)],
            Rows = rows,
            Notes =
            [
                .. new ScoreNotes(evaluation, isNoisy).Find(
                    rounds > 0 ? result.StartMetrics : null
                ),
            ],
        };
    }

    // The job's state is stored as JSON, which has only finite numbers.
    private static double Bound(double value) => double.IsFinite(value) ? value : float.MaxValue;

    private static TrendScore ToScore(Evaluation evaluation, string metric, int rounds)
    {
        var value = Bound(evaluation.Metrics[metric]);
        var interval = evaluation.ConfidenceIntervals.GetValueOrDefault(metric);
        return new(
            rounds,
            metric,
            value,
            Bound(interval?.Low ?? value),
            Bound(interval?.High ?? value),
            evaluation.Baseline.TryGetValue(metric, out var constant) ? Bound(constant) : null
        );
    }

    private JobTrend AddNorm(double norm) =>
        this with
        {
            Norms = [.. Norms.Append(Bound(norm)).TakeLast(MaxNorms)],
            InitialNorm =
                Norms.Count < FirstRounds ? Math.Max(InitialNorm, Bound(norm)) : InitialNorm,
        };
}
