using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Gives forecasts their step, window and scale, in the same way for runs, comparisons and monitoring. Not thread-safe.</summary>
/// <param name="table">The series that give the scale; null if they are unavailable.</param>
internal sealed class WindowScales(TimeGrid grid, SeriesTable? table)
{
    private readonly Dictionary<(string Key, long Origin), (string Name, double? Scale)> _windows =
    [];

    public PredictedValue AddTo(PredictedValue value, ForecastRow row)
    {
        if (!_windows.TryGetValue((row.Key, row.Origin), out var window))
        {
            window = (row.NameWindow(grid), table?.ScaleOf(row.Key, row.Origin));
            _windows[(row.Key, row.Origin)] = window;
        }
        return value with { Step = row.Step, Unit = window.Name, Scale = window.Scale };
    }
}
