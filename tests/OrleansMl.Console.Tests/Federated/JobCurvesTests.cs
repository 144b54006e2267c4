using OrleansMl.Console.Federated;
using OrleansMl.Console.Training;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Console.Tests.Federated;

public sealed class JobCurvesTests
{
    [Fact]
    public void A_score_is_plotted_beside_those_of_a_constant_and_of_the_champion()
    {
        var result = new CombinedRound
        {
            Updates = 1,
            Base = default,
            Evaluations = [Scores(0.9) with { Baseline = Scores(0.5).Metrics }],
            Compared = Scores(0.8),
            Comparison = new() { Served = new(), IsChampion = true },
        };
        var curves = new RunCurves();

        curves.Add(
            JobStatistics.Scores(
                new()
                {
                    Round = 2,
                    Phase = RoundPhase.Done,
                    Result = result,
                }
            )
        );

        Assert.Equal(
            [("test", 0.9), ("constant", 0.5), ("champion", 0.8)],
            Assert
                .Single(curves.Charts())
                .Series.Select(series => (series.Name, series.Points[0].Y))
        );
    }

    private static Evaluation Scores(double accuracy) =>
        new()
        {
            Split = "test",
            Examples = 1,
            Metrics = new Dictionary<string, double> { ["accuracy"] = accuracy },
        };
}
