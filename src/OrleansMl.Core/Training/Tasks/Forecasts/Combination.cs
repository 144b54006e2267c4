using OrleansMl.Core.Training.Tasks.Forecasts.Methods;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>How the methods' forecasts become one forecast with an interval.</summary>
public sealed record Combination(Blend Regular, Blend Intermittent)
{
    public Blend For(bool isIntermittent) => isIntermittent ? Intermittent : Regular;

    public bool Uses(ForecastMethod method) =>
        Regular.Weights[(int)method] > 0 || Intermittent.Weights[(int)method] > 0;
}
