using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Forecasts;

namespace OrleansMl.Services.Comparisons.Forecasts;

/// <summary>The scores of one or two forecasts. All lists of rows, and the columns, have the same rows in the same order.</summary>
public sealed record ScoredForecasts
{
    /// <summary>The split's name; <c>cross_validation</c> for backtest windows.</summary>
    public required string Split { get; init; }

    /// <summary>Whether no version is scored on a value that it was fitted on.</summary>
    public required bool IsHeldOut { get; init; }

    /// <summary>A sentence that says which windows were scored.</summary>
    public required string Note { get; init; }

    public required ForecastEvaluator Evaluator { get; init; }

    public required IReadOnlyList<ScoredRow> Rows { get; init; }

    /// <summary>The other version's scores; null without one.</summary>
    public IReadOnlyList<ScoredRow>? Against { get; init; }

    /// <summary>The scores of the seasonal naive forecast.</summary>
    public required IReadOnlyList<ScoredRow> Baseline { get; init; }

    /// <summary>If requested, the scores after shuffling each known column.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<ScoredRow>> Permuted { get; init; } =
        new Dictionary<string, IReadOnlyList<ScoredRow>>();

    /// <summary>The dataset's scalar columns.</summary>
    public required IReadOnlyList<DatasetColumn> Schema { get; init; }

    /// <summary>The cells of <see cref="Schema"/>.</summary>
    public required IReadOnlyList<ColumnBatch> Columns { get; init; }

    /// <summary>The variance of the true values.</summary>
    public double TargetVariance { get; init; }

    /// <summary>The number of values that only the other version forecast.</summary>
    public long Unanswered { get; init; }

    public required IReadOnlyList<string> Warnings { get; init; }

    /// <summary>Returns the first version's metrics, as its run reports them.</summary>
    public Evaluation ToEvaluation() => Evaluator.ToEvaluation(Split, Rows, Baseline);
}
