using System.Linq.Expressions;
using Microsoft.ML;
using OrleansMl.Client.Typed;

namespace OrleansMl.Benchmarks.Samples;

/// <summary>A sample of dotnet/machinelearning-samples.</summary>
/// <param name="Score">Computes the metric of our predictions from the true labels.</param>
/// <param name="FitPeer">Trains ML.NET as the sample does.</param>
/// <param name="ScorePeer">Computes the metric of ML.NET's predictions.</param>
internal sealed record Sample<TRow, TLabel>(
    string Name,
    string File,
    Expression<Func<TRow, TLabel>> Label,
    string Metric,
    Func<IReadOnlyList<(TLabel Truth, Prediction<TLabel> Predicted)>, double> Score,
    Func<IDataView, ITransformer> FitPeer,
    Func<IDataView, double> ScorePeer
)
{
    /// <summary>The goal for our CPU time divided by ML.NET's; null if there is none.</summary>
    public double? MaxCpuRatio { get; init; }
}
