using System.Text.Json;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Lists and names the forecasting methods.</summary>
public static class ForecastMethods
{
    /// <summary>All methods, in the order of their weights.</summary>
    public static IReadOnlyList<ForecastMethod> All { get; } = Enum.GetValues<ForecastMethod>();

    /// <summary>The methods that are fitted to each series' history when a forecast is requested.</summary>
    public static IReadOnlyList<ForecastMethod> Local { get; } =
    [.. All.Where(method => method < ForecastMethod.Trees)];

    /// <summary>The methods that train one model on all series.</summary>
    public static IReadOnlyList<ForecastMethod> Global { get; } = [.. All.Except(Local)];

    /// <summary>Returns a method's name in configurations and notes.</summary>
    public static string KeyOf(ForecastMethod method) =>
        JsonNamingPolicy.SnakeCaseLower.ConvertName($"{method}");
}
