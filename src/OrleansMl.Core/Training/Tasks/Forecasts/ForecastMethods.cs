using System.Text.Json;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Lists and names the forecasting methods.</summary>
public static class ForecastMethods
{
    /// <summary>All methods, in the order of their weights.</summary>
    public static IReadOnlyList<ForecastMethod> All { get; } = Enum.GetValues<ForecastMethod>();

    /// <summary>The methods that are fitted to each series' history when a forecast is requested.</summary>
    public static IReadOnlyList<ForecastMethod> Local { get; } =
    [
        .. All.Where(method =>
            method is not (ForecastMethod.Trees or ForecastMethod.TreesOnDifferences)
        ),
    ];

    /// <summary>The methods that train one model on all series.</summary>
    public static IReadOnlyList<ForecastMethod> Global { get; } = [.. All.Except(Local)];

    /// <summary>Returns whether the history input has a place for a method without <see cref="ForecastPlan.AdjustsSeries"/>.</summary>
    internal static bool IsOriginal(ForecastMethod method) =>
        method <= ForecastMethod.TreesOnDifferences;

    /// <summary>Returns a method's name in configurations and notes.</summary>
    public static string KeyOf(ForecastMethod method) =>
        JsonNamingPolicy.SnakeCaseLower.ConvertName($"{method}");
}
