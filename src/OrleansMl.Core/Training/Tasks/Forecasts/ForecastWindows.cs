using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

internal sealed class ForecastWindows : IWindowScoring
{
    // The baseline has the same scores only on the same windows and scale. A champion without steps is not a forecast.
    public bool NeedsRescoring(
        IReadOnlyList<Evaluation> candidate,
        IReadOnlyList<Evaluation> champion
    ) =>
        champion.Any(each => each.Steps is not null)
        && !candidate.Select(WindowsOf).SequenceEqual(champion.Select(WindowsOf));

    public bool HasOnlyBacktest(IReadOnlyList<Evaluation> evaluations) =>
        evaluations.All(each => each.Split != "test");

    private static (string, long, int?, double, double) WindowsOf(Evaluation each) =>
        (
            each.Split,
            each.Examples,
            each.Steps?.Count,
            each.Baseline.GetValueOrDefault(ForecastTask.Mase.Name),
            each.Baseline.GetValueOrDefault(CommonMetrics.Mae.Name)
        );
}
