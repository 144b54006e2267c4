using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Tensors;
using OrleansMl.Retraining.Core.Explanations;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Serving.Routing;
using static System.FormattableString;

namespace OrleansMl.Retraining.Explanations;

/// <summary>Finds the stored prediction that a query names. An erased one is reported like one that never existed.</summary>
internal sealed class PredictionFinder(
    IPredictionLookup store,
    PredictionLog log,
    ModelSignatures signatures,
    Suppressions? suppressions = null
)
{
    /// <exception cref="InvalidInputException">The query names no prediction, or two.</exception>
    /// <exception cref="NotFoundException">The prediction is not stored.</exception>
    public async Task<LoggedPrediction> FindAsync(
        RouteSnapshot route,
        StoredPredictionQuery query,
        CancellationToken cancellationToken
    )
    {
        var model = route.Model.Name;
        if (FindProblem(route, query) is { } problem)
            throw new InvalidInputException(problem);

        // Without continuous training, or with 'durable: false', the latest predictions are still queued.
        await log.TryFlushAsync(model, cancellationToken);
        var found = query.Key is { } key
            ? await store.FindLatestAsync(
                model,
                await ProtectAsync(route, key, cancellationToken),
                cancellationToken
            )
            : await store.FindAsync(model, $"{query.Prediction}", query.Row, cancellationToken);
        return found is null || await IsErasedAsync(model, found, cancellationToken)
            ? throw new NotFoundException(DescribeMissing(route, query))
            : found;
    }

    private static string? FindProblem(RouteSnapshot route, StoredPredictionQuery query) =>
        query switch
        {
            { Key: null, Prediction: null or { IsNone: true } }
            or { Key: not null, Prediction: not null }
            or { Key: not null, Row: not 0 } =>
                "Expected either 'key', or 'prediction' with its 'row'.",
            { Row: < 0 } => Invariant($"row: expected 0 or more, got {query.Row}."),
            { Key: null } => null,
            _ when route.Serving.Policy.Retraining?.Key is null =>
                $"key: model '{route.Model.Name}' stores no key. Set Key in the options of AddModel, or run 'oml model retrain {route.Model.Name} --continuous --key COLUMN'.",
            _ => KeptColumns.FindKeyProblem(query.Key) is { } problem ? $"key: {problem}" : null,
        };

    // A key may be a person's, so it is not quoted.
    private static string DescribeMissing(RouteSnapshot route, StoredPredictionQuery query)
    {
        var subject = query.Prediction is { } id
            ? Invariant(
                $"Row {query.Row} of prediction {id}, whose ID names version {id.Version} and {DateTimeOffset.FromUnixTimeMilliseconds(id.Milliseconds):yyyy-MM-dd HH:mm} UTC, is not stored for model '{route.Model.Name}'."
            )
            : $"Model '{route.Model.Name}' has no stored prediction with this key.";
        return Invariant(
            $"{subject} It was never stored, was erased, or has expired. Predictions stay for {ExplainablePeriod.Of(route.Serving.Policy).TotalDays:0.#} days, and those that get no outcome for {QualityPolicies.GroundTruthPeriodOf(route.Serving.Policy).TotalDays:0.#}."
        );
    }

    // A key that the import pseudonymized was stored as its pseudonym.
    private async Task<string> ProtectAsync(
        RouteSnapshot route,
        string key,
        CancellationToken cancellationToken
    )
    {
        var policy = route.Serving.Policy.Retraining!;
        return
            route.Model.Versions().LastOrDefault() is > 0 and var newest
            && await signatures.FindProtectionAsync(
                new(route.Model.Name, newest),
                policy,
                cancellationToken
            )
                is { } protection
            && protection.Protects(policy.Key!)
            ? protection.Apply(policy.Key!, [key]).Single()!
            : key;
    }

    // An erasure applies from its request, before its task has reached the predictions.
    private async Task<bool> IsErasedAsync(
        string model,
        LoggedPrediction prediction,
        CancellationToken cancellationToken
    ) =>
        prediction.Inputs is { } inputs
        && suppressions is not null
        && await suppressions.FindAsync(model, cancellationToken) is { } erased
        && JsonEraser.Concerns(erased, JsonElement.Parse(inputs));
}
