using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Retraining;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Serving.Residency;

namespace OrleansMl.Services.Monitoring;

/// <summary>
/// Joins the outcomes of a model with continuous training. An outcome is acknowledged only once it is stored with its inputs, so its
/// prediction is first written by whichever silo still holds it. Thread-safe.
/// </summary>
internal sealed class OutcomeRows(
    IQualityStore store,
    PredictionLog predictions,
    CycleTriggers cycles,
    Lazy<PeerReports> peers,
    TimeProvider time,
    IOutcomeRowStore? rows = null,
    ClusterLinks? links = null
)
{
    /// <summary>Replaces each outcome's key by its prediction. An outcome whose key is unknown keeps it.</summary>
    /// <exception cref="InvalidInputException">A key is invalid, or the model has no key.</exception>
    /// <exception cref="UnavailableException">A silo that may have one of the rows did not respond.</exception>
    public async Task<IReadOnlyList<OutcomeReport>> ResolveKeysAsync(
        string model,
        RetrainingPolicy? policy,
        IReadOnlyList<OutcomeReport> outcomes,
        CancellationToken cancellationToken
    )
    {
        if (
            outcomes.Count > FeedbackRules.MaxOutcomes
            || outcomes.All(outcome => outcome is null or { Key: null, Unobservable: false })
        )
            return outcomes;

        foreach (var (index, outcome) in outcomes.Index())
        {
            if (FindProblem(model, policy, outcome) is { } problem)
                throw new InvalidInputException(
                    FormattableString.Invariant($"outcomes[{index}]{problem}")
                );
        }

        List<string> keys =
        [
            .. outcomes.Select(outcome => outcome?.Key).OfType<string>().Distinct(),
        ];
        if (keys.Count == 0)
            return outcomes;

        var found = await rows!.FindByKeyAsync(model, keys, cancellationToken);
        if (found.Count < keys.Count)
        {
            var isComplete = await StoreEverywhereAsync(model, cancellationToken);
            found = await rows.FindByKeyAsync(model, keys, cancellationToken);
            if (!isComplete && found.Count < keys.Count)
                throw OutcomeMatcher.CreateSilentPeerError(model);
        }

        return
        [
            .. outcomes.Select(outcome =>
                outcome?.Key is { } key && found.TryGetValue(key, out var row)
                    ? outcome with
                    {
                        Key = null,
                        Prediction = PredictionId.Parse(row.Id),
                        Row = row.Row,
                    }
                    : outcome!
            ),
        ];
    }

    /// <summary>Returns a status for each outcome.</summary>
    /// <exception cref="UnavailableException">A silo that may have one of the rows did not respond. A repetition is safe.</exception>
    public async Task<JoinStatus[]> JoinAsync(
        JoinContext context,
        RetrainingPolicy policy,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        CancellationToken cancellationToken
    )
    {
        await predictions.StoreAsync(
            context.Model,
            [.. outcomes.Select(outcome => PredictionId.Parse(outcome.Id))],
            cancellationToken
        );
        var statuses = new JoinStatus[outcomes.Count];
        await WriteAsync([.. Enumerable.Range(0, outcomes.Count)]);

        var young = time.GetUtcNow() - OutcomeMatcher.WriteGracePeriod;
        List<int> missed =
        [
            .. Enumerable
                .Range(0, outcomes.Count)
                .Where(index =>
                    statuses[index] is JoinStatus.Unknown && outcomes[index].At >= young
                ),
        ];
        if (missed.Count > 0 && peers.Value.Peers.Any())
        {
            var isComplete = await StoreEverywhereAsync(context.Model, cancellationToken);
            await WriteAsync(missed);
            if (!isComplete && missed.Exists(index => statuses[index] is JoinStatus.Unknown))
                throw OutcomeMatcher.CreateSilentPeerError(context.Model);
        }

        cycles.Note(context.Model, policy);
        return statuses;

        async Task WriteAsync(List<int> indexes)
        {
            await ApplyAsync(
                indexes.FindAll(index => !outcomes[index].IsUnobservable),
                store.JoinAsync
            );
            await ApplyAsync(
                indexes.FindAll(index =>
                    outcomes[index].IsUnobservable
                    || (
                        statuses[index] is JoinStatus.Repeated
                        && (outcomes[index].IsCorrection || policy.DefaultOutcome is not null)
                    )
                ),
                rows!.ReviseAsync
            );
        }

        async Task ApplyAsync(
            List<int> indexes,
            Func<
                JoinContext,
                IReadOnlyList<GroundTruthOutcome>,
                CancellationToken,
                Task<JoinStatus[]>
            > write
        )
        {
            if (indexes.Count == 0)
                return;

            foreach (
                var (index, status) in indexes.Zip(
                    await write(
                        context,
                        indexes.ConvertAll(index => outcomes[index]),
                        cancellationToken
                    )
                )
            )
                statuses[index] = status;
        }
    }

    public Task CountUnknownAsync(
        string model,
        int outcomes,
        CancellationToken cancellationToken
    ) => rows!.CountUnknownAsync(model, outcomes, cancellationToken);

    /// <summary>Makes every silo store its predictions, and returns whether all did that are not suspended.</summary>
    private async Task<bool> StoreEverywhereAsync(string model, CancellationToken cancellationToken)
    {
        var responses = Task.WhenAll(peers.Value.Peers.Select(StoreOnAsync));
        var own = await predictions.TryFlushAsync(cancellationToken);
        return (await responses).All(isDone => isDone) && !own.Contains(model);

        async Task<bool> StoreOnAsync(SiloAddress silo)
        {
            var failed = await peers.Value.QueryAsync(
                silo,
                service => service.StorePredictionsAsync(cancellationToken),
                cancellationToken
            );

            // A suspended silo cannot store for as long as its outage lasts, and the caller's grains must not wait for that.
            return failed?.Contains(model) == false
                || links?.Status.Suspended.Contains(silo) == true;
        }
    }

    private static string? FindProblem(
        string model,
        RetrainingPolicy? policy,
        OutcomeReport? outcome
    ) =>
        outcome switch
        {
            { Unobservable: true } when policy is null =>
                $".unobservable: needs continuous training, which is off for model '{model}'.",
            null or { Key: null } => null,
            _ when policy?.Key is null =>
                $".key: model '{model}' stores no key. Name the requests' column with 'oml model retrain {model} --continuous --key COLUMN'.",
            { Prediction.IsNone: false } or { Row: not 0 } =>
                ": expected either 'key', or 'prediction' with its 'row', not both.",
            { Key: var key } when !KeptColumns.IsKey(key) =>
                $".key: expected 1 to {KeptColumns.MaxKeyLength} characters without NUL (U+0000), got a string of {key.Length} characters.",
            _ => null,
        };
}
