using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using OrleansMl.Client.Typed.Explanations;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Client.Typed;

/// <summary>The result of training: what happened, and a predictor that calls the newest approved version for the class.</summary>
/// <typeparam name="TRow">The class that the model was trained on.</typeparam>
/// <typeparam name="TLabel">The type of the predicted property.</typeparam>
public sealed class TrainedModel<TRow, TLabel> : IPredictor<TRow, TLabel>
{
    private readonly IPredictor<TRow, TLabel> _predictor;
    private readonly TrainingResult _result;

    internal TrainedModel(IPredictor<TRow, TLabel> predictor, TrainingResult result)
    {
        _predictor = predictor;
        _result = result;
    }

    /// <inheritdoc/>
    public string Name => _predictor.Name;

    /// <inheritdoc cref="TrainingResult.Run"/>
    public TrainingRunSnapshot Run => _result.Run;

    /// <inheritdoc cref="TrainingResult.Outcome"/>
    public TrainingOutcome Outcome => _result.Outcome;

    /// <inheritdoc cref="TrainingResult.Reason"/>
    public string Reason => _result.Reason;

    /// <inheritdoc cref="TrainingResult.ServedVersion"/>
    public int? ServedVersion => _result.ServedVersion;

    /// <inheritdoc cref="TrainingResult.Effects"/>
    public IReadOnlyList<ChangeEffect> Effects => _result.Effects;

    /// <inheritdoc cref="TrainingResult.Notes"/>
    public IReadOnlyList<string> Notes => _result.Notes;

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
    public Task<Explanation<TLabel>> ExplainAsync(
        TRow row,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    ) => _predictor.ExplainAsync(row, options, cancellationToken);

    /// <inheritdoc/>
    [OverloadResolutionPriority(-1)]
    [SuppressMessage(
        "ApiDesign",
        "RS0026",
        Justification = "The priority keeps existing calls unambiguous."
    )]
    public Task<Explanation<TLabel>> ExplainAsync(
        string? predictionId,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    ) => _predictor.ExplainAsync(predictionId, options, cancellationToken);

    /// <inheritdoc/>
    public Task<Explanation<TLabel>> ExplainByKeyAsync(
        object key,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    ) => _predictor.ExplainByKeyAsync(key, options, cancellationToken);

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

    /// <inheritdoc/>
    public Task<bool> ReportOutcomeByKeyAsync(
        object key,
        TLabel actual,
        CancellationToken cancellationToken = default
    ) => _predictor.ReportOutcomeByKeyAsync(key, actual, cancellationToken);

    /// <inheritdoc/>
    public Task<bool> ReportUnobservableAsync(
        string? predictionId,
        CancellationToken cancellationToken = default
    ) => _predictor.ReportUnobservableAsync(predictionId, cancellationToken);

    /// <inheritdoc/>
    public Task<bool> ReportUnobservableByKeyAsync(
        object key,
        CancellationToken cancellationToken = default
    ) => _predictor.ReportUnobservableByKeyAsync(key, cancellationToken);

    /// <inheritdoc/>
    public Task<RetrainingStatus> RetrainAsync(CancellationToken cancellationToken = default) =>
        _predictor.RetrainAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<RetrainingReport> GetReportAsync(
        DateTimeOffset since,
        DateTimeOffset? until = null,
        CancellationToken cancellationToken = default
    ) => _predictor.GetReportAsync(since, until, cancellationToken);
}
