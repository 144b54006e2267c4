using OrleansMl.Contracts.Models;
using OrleansMl.Core.Watching.Quality;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Comparing;

/// <summary>Sums up two models' answers to the same rows. Not thread-safe.</summary>
internal sealed class SliceTally(string name)
{
    private const double Chance = 0.05;
    private QualityTally _model = QualityTally.Empty;
    private QualityTally _other = QualityTally.Empty;
    private long _pairs;
    private double _sum;
    private double _squares;

    /// <summary>Adds a row.</summary>
    public void Add(JudgedAnswer model, JudgedAnswer? other)
    {
        _model += model.Tally;
        if (other is not { } beside)
            return;
        _other += beside.Tally;
        var gain = model.GainOver(beside);
        _pairs++;
        _sum += gain;
        _squares += gain * gain;
    }

    public SliceScore ToScore()
    {
        var mean = _sum / Math.Max(1, _pairs);
        // The spread of the differences, not of the losses: rows that are hard for both weigh nothing.
        var variance = Math.Max(0, (_squares / Math.Max(1, _pairs)) - (mean * mean));
        return new SliceScore
        {
            Slice = name,
            Rows = _model.Count,
            Metrics = Metrics(_model),
            Against = Metrics(_other),
            Gain = _pairs == 0 ? null : mean,
            Noise = _pairs < 2 ? null : Errors(_pairs - 1) * Math.Sqrt(variance / (_pairs - 1)),
        };
    }

    /// <summary>Standard errors that chance brings: 1.96 of many rows, more of a small slice, whose spread is hardly known.</summary>
    private static double Errors(long degrees) =>
        SpecialFunctions.Quantile(
            t => SpecialFunctions.TwoSidedStudent(t, Math.Min(degrees, 100_000)),
            Chance
        );

    private static Dictionary<string, double> Metrics(QualityTally tally) =>
        QualityMeasures
            .Of(tally)
            .ToDictionary(
                metric =>
                    System.Text.Json.JsonNamingPolicy.CamelCase.ConvertName($"{metric.Measure}"),
                metric => metric.Value
            );
}
