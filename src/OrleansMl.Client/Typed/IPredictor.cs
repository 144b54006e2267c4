using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using OrleansMl.Client.Typed.Explanations;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Explanations;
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
    ) => throw new NotSupportedException($"{GetType().Name} does not explain its predictions.");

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
    ) => throw new NotSupportedException($"{GetType().Name} reports only labels.");
}
