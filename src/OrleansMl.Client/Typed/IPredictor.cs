using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using OrleansMl.Client.Typed.Explanations;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Client.Typed;

/// <summary>Predicts one property of your class from its other properties. Thread-safe; share one instance.</summary>
/// <typeparam name="TRow">Your class. Properties that the model does not need are ignored.</typeparam>
/// <typeparam name="TLabel">The type of the predicted property: a bool, enum, string or number.</typeparam>
public interface IPredictor<in TRow, TLabel>
{
    /// <summary>The model's name.</summary>
    string Name { get; }

    /// <summary>Checks the class against the version that is being served, and logs the enum members that it does not know. The first prediction does that too.</summary>
    /// <exception cref="InvalidInputException">The class does not match. The message names the property.</exception>
    /// <exception cref="OrleansMlException">The model does not exist, or the cluster did not respond.</exception>
    Task CheckAsync(CancellationToken cancellationToken = default);

    /// <summary>Predicts one row.</summary>
    /// <exception cref="InvalidInputException">The class or a value does not match the model.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    Task<Prediction<TLabel>> PredictAsync(TRow row, CancellationToken cancellationToken = default);

    /// <summary>Predicts several rows in one request, and returns the predictions in the same order.</summary>
    /// <inheritdoc cref="PredictAsync"/>
    Task<IReadOnlyList<Prediction<TLabel>>> PredictManyAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken = default
    );

    /// <summary>Predicts one row, and measures how much each property contributed.</summary>
    /// <param name="row">The row.</param>
    /// <param name="options">The method, the baseline and the class; null for sampled Shapley values against a typical training row.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <inheritdoc cref="PredictAsync"/>
    Task<Explanation<TLabel>> ExplainAsync(
        TRow row,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>
    /// Explains a stored prediction with the version and the inputs that it had, and stores nothing. If that version was deleted, or a rule
    /// made the prediction, there are no contributions, and the notes say why. Outside a silo, the caller needs the role backend.
    /// </summary>
    /// <param name="predictionId">The prediction's <c>Id</c>.</param>
    /// <param name="options">The method, the baseline and the class; null for sampled Shapley values against a typical training row.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidInputException">The ID is null or malformed.</exception>
    /// <exception cref="OrleansMlException">The prediction has expired or was erased (<c>not_found</c>), or the cluster rejected the call or did not respond.</exception>
    [OverloadResolutionPriority(-1)]
    [SuppressMessage(
        "ApiDesign",
        "RS0026",
        Justification = "The priority keeps existing calls unambiguous."
    )]
    Task<Explanation<TLabel>> ExplainAsync(
        string? predictionId,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    ) => throw new NotSupportedException($"{GetType().Name} stores no predictions.");

    /// <summary>Explains the latest stored prediction for a key, as <c>ExplainAsync</c> does for an ID.</summary>
    /// <param name="key">The value of the property that continuous training has as its key, such as an order number.</param>
    /// <param name="options">The method, the baseline and the class; null for sampled Shapley values against a typical training row.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidInputException">The key is no single value.</exception>
    /// <exception cref="OrleansMlException">No stored prediction has the key (<c>not_found</c>), or the cluster rejected the call or did not respond.</exception>
    Task<Explanation<TLabel>> ExplainByKeyAsync(
        object key,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    ) => throw new NotSupportedException($"{GetType().Name} stores no predictions.");

    /// <summary>Reports the ground truth of a prediction to quality monitoring, canaries and A/B tests. A repeated report counts once.</summary>
    /// <returns>False, with a logged warning, if the report came too late or the prediction was not stored.</returns>
    /// <exception cref="InvalidInputException">The ID is null or malformed.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    Task<bool> ReportOutcomeAsync(
        string? predictionId,
        TLabel actual,
        CancellationToken cancellationToken = default
    );

    /// <summary>
    /// Reports any outcome of a prediction, such as a reward, a grade with its query, or entity spans. The outcome's
    /// <see cref="OutcomeReport.Prediction"/> and <see cref="OutcomeReport.Row"/> come from the ID.
    /// </summary>
    /// <returns>False, with a logged warning, if a part of the report was not counted.</returns>
    /// <exception cref="InvalidInputException">The ID is null or malformed.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    [OverloadResolutionPriority(-1)]
    [SuppressMessage(
        "ApiDesign",
        "RS0026",
        Justification = "The priority keeps existing calls unambiguous."
    )]
    Task<bool> ReportOutcomeAsync(
        string? predictionId,
        OutcomeReport outcome,
        CancellationToken cancellationToken = default
    );

    /// <summary>Reports the ground truth of the latest prediction for a key, as <c>ReportOutcomeAsync</c> does for an ID.</summary>
    /// <param name="key">The value of the property that continuous training has as its key, such as an order number.</param>
    /// <param name="actual">The outcome.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>False, with a logged warning, if no stored prediction has the key.</returns>
    /// <exception cref="InvalidInputException">The key is no single value, or <c>AddModel</c> has no <c>Key</c>.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    Task<bool> ReportOutcomeByKeyAsync(
        object key,
        TLabel actual,
        CancellationToken cancellationToken = default
    );

    /// <summary>Reports that a prediction's outcome cannot be observed, as for a declined loan. The row then never gets a label, not even the default outcome.</summary>
    /// <returns>False, with a logged warning, if the prediction was not stored.</returns>
    /// <exception cref="InvalidInputException">The ID is null or malformed.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    Task<bool> ReportUnobservableAsync(
        string? predictionId,
        CancellationToken cancellationToken = default
    );

    /// <summary>Reports that the outcome of the latest prediction for a key cannot be observed.</summary>
    /// <returns>False, with a logged warning, if no stored prediction has the key.</returns>
    /// <exception cref="InvalidInputException">The key is no single value, or <c>AddModel</c> has no <c>Key</c>.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    Task<bool> ReportUnobservableByKeyAsync(
        object key,
        CancellationToken cancellationToken = default
    );

    /// <summary>Runs a cycle of continuous training on all acknowledged outcomes, and returns the state after it. Cycles also run without this call.</summary>
    /// <param name="cancellationToken">Cancels the wait, but not the cycle.</param>
    /// <exception cref="OrleansMlException">Continuous training is off, the cycle failed, or the cluster did not respond.</exception>
    Task<RetrainingStatus> RetrainAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns what the model was worth in a period: its cycles and held rows, and its loss and cost against the rule, the first version and
    /// a constant. An outcome belongs to the period of its prediction, and is scored once a cycle has collected it.
    /// </summary>
    /// <param name="since">The period's beginning.</param>
    /// <param name="until">Its end, which is excluded; null for now.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="OrleansMlException">The period is reversed, continuous training was never on, or the cluster did not respond.</exception>
    Task<RetrainingReport> GetReportAsync(
        DateTimeOffset since,
        DateTimeOffset? until = null,
        CancellationToken cancellationToken = default
    ) => throw new NotSupportedException($"{GetType().Name} has no reports.");

    /// <summary>
    /// Waits until <c>AddModel</c> has a version for the class and has turned continuous training on. That begins after the host's start, so
    /// do not await it in a startup task. It waits through outages. Other predictors only call <see cref="CheckAsync"/>.
    /// </summary>
    /// <exception cref="InvalidInputException">The class does not match the model, or the options do not fit the rows.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the rows, the options or the caller, or the run failed. The setup is still retried.</exception>
    Task WaitUntilReadyAsync(CancellationToken cancellationToken = default) =>
        CheckAsync(cancellationToken);
}
