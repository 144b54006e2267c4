using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Trends;

namespace OrleansMl.Federated.Tests;

/// <summary>What a job says about its progress. A constant has the log loss 0.7, and the start 0.9.</summary>
public sealed class TrendNotesTests
{
    private const string Constant = "no better than a constant";
    private const string Start = "no better than the job's start";
    private const string Diverges = "diverge";
    private const string Improving = "still improving";

    private static readonly FederatedSpec Spec = FederatedDocument
        .Parse(
            "name: phones\nevaluation: {source: devices}\nmodel: {start: churn}\nstop: {rounds: 9}"
        )
        .Resolve(null, null, "");

    [Theory]
    [InlineData(new[] { 0.8, 0.5, 0.41, 0.402, 0.4 })]
    [InlineData(new[] { 0.2, 0.2, 0.5 })]
    [InlineData(new[] { 0.8, 0.75, 0.75, 0.75 }, Constant)]
    [InlineData(new[] { 0.95, 0.95 }, Constant, Start)]
    [InlineData(new[] { 0.5, 0.4, 0.5, 0.8 }, Constant, Diverges)]
    [InlineData(new[] { 0.5, double.NaN }, Constant, Start, Diverges)]
    [InlineData(new[] { 0.65, 0.6, 0.55, 0.5 }, Improving)]
    public void The_scores_decide_the_notes_of_an_ended_job(
        double[] losses,
        params string[] expected
    )
    {
        var trend = Follow(Spec, losses.Select(loss => Evaluated(loss, margin: 0)));

        var notes = TrendNotes.Find(trend, hasUsedAllRounds: true).ToList();

        Assert.Equal(expected.Length, notes.Count);
        Assert.All(expected.Zip(notes), pair => Assert.Contains(pair.First, pair.Second));
        Assert.DoesNotContain(TrendNotes.Find(trend, hasUsedAllRounds: false), note =>
            note.Contains(Improving, StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(new[] { 0.4, 0.4, 0.95 })]
    [InlineData(new[] { 0.65, 0.6, 0.5 })]
    public void Privacy_noise_alone_causes_no_note(double[] losses)
    {
        var spec = Spec with
        {
            Privacy = new()
            {
                Type = PrivacyKind.Central,
                Epsilon = 8,
                Clip = 1,
            },
        };

        var trend = Follow(spec, losses.Select(loss => Evaluated(loss, margin: 0.3)));

        Assert.Empty(TrendNotes.Find(trend, hasUsedAllRounds: true));
    }

    // The healthy jobs have momentum, one odd cohort, a drift, and a slow drift.
    [Theory]
    [InlineData(true, new[] { 1, 1, 1, 1.4, 2, 2.9, 4.2, 6 })]
    [InlineData(true, new[] { 1.0, 10, 100, 1e3, 1e4 })]
    [InlineData(false, new[] { 1, 1.9, 2.7, 3.4, 4.1, 4.7, 5.2, 5.7, 6.1 })]
    [InlineData(false, new[] { 1.0, 1, 1, 1, 1, 1, 20, 1, 1 })]
    [InlineData(false, new[] { 1.0, 1, 1, 1, 1, 20, 10, 6, 3 })]
    [InlineData(false, new[] { 9.0, 3, 1, 1, 1, 1, 1, 3, 5, 7 })]
    public void Without_an_evaluation_only_steadily_growing_updates_count_as_divergence(
        bool diverges,
        double[] norms
    )
    {
        var rounds = norms
            .Select(norm => new CombinedRound
            {
                Updates = 1,
                Base = default,
                UpdateNorm = norm,
            })
            .ToList();

        var notes = Enumerable
            .Range(1, rounds.Count)
            .SelectMany(count =>
                TrendNotes.Find(Follow(Spec, rounds.Take(count)), hasUsedAllRounds: true)
            );

        Assert.Equal(diverges, notes.Any());
    }

    private static JobTrend Follow(FederatedSpec spec, IEnumerable<CombinedRound> results)
    {
        var trend = new JobTrend();
        foreach (var (index, result) in results.Index())
            trend = trend.Add(
                new()
                {
                    Round = index + 1,
                    Phase = RoundPhase.Done,
                    Result = result,
                },
                spec,
                rounds: index + 1
            );
        return trend;
    }

    private static CombinedRound Evaluated(double loss, double margin) =>
        new()
        {
            Updates = 1,
            Base = default,
            StartMetrics = LogLoss(0.9),
            Evaluations =
            [
                new Evaluation
                {
                    Split = "test",
                    Examples = 100,
                    Metrics = LogLoss(loss),
                    Baseline = LogLoss(0.7),
                    ConfidenceIntervals = new Dictionary<string, ConfidenceInterval>
                    {
                        ["log_loss"] = new() { Low = loss - margin, High = loss + margin },
                    },
                },
            ],
        };

    private static Dictionary<string, double> LogLoss(double value) =>
        new() { ["log_loss"] = value };
}
