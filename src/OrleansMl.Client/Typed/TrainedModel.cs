using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Client.Typed;

/// <summary>The result of training: the finished run, and a predictor that calls the model's default version.</summary>
/// <typeparam name="TRow">The class that the model was trained on.</typeparam>
/// <typeparam name="TLabel">The type of the predicted property.</typeparam>
public sealed class TrainedModel<TRow, TLabel> : IPredictor<TRow, TLabel>
{
    private readonly IPredictor<TRow, TLabel> _predictor;

    internal TrainedModel(
        IPredictor<TRow, TLabel> predictor,
        TrainingRunSnapshot run,
        IReadOnlyList<string> notes
    ) => (_predictor, Run, Notes) = (predictor, run, notes);

    /// <inheritdoc/>
    public string Name => _predictor.Name;

    /// <summary>The run, with its version and its metrics.</summary>
    public TrainingRunSnapshot Run { get; }

    /// <summary>The warnings and notes of the import and the run, such as the properties that were left out. They are also logged.</summary>
    public IReadOnlyList<string> Notes { get; }

    /// <inheritdoc/>
    public Task CheckAsync(CancellationToken cancellationToken = default) =>
        _predictor.CheckAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<Prediction<TLabel>> PredictAsync(
        TRow row,
        CancellationToken cancellationToken = default
    ) => _predictor.PredictAsync(row, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<Prediction<TLabel>>> PredictManyAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken = default
    ) => _predictor.PredictManyAsync(rows, cancellationToken);

    /// <inheritdoc/>
    public Task<bool> ReportOutcomeAsync(
        string? predictionId,
        TLabel actual,
        CancellationToken cancellationToken = default
    ) => _predictor.ReportOutcomeAsync(predictionId, actual, cancellationToken);

    /// <inheritdoc/>
    [OverloadResolutionPriority(-1)]
    [SuppressMessage(
        "ApiDesign",
        "RS0026",
        Justification = "The priority keeps existing calls unambiguous."
    )]
    public Task<bool> ReportOutcomeAsync(
        string? predictionId,
        OutcomeReport outcome,
        CancellationToken cancellationToken = default
    ) => _predictor.ReportOutcomeAsync(predictionId, outcome, cancellationToken);
}
