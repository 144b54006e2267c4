using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Changes;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Serving.Residency;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Monitoring;

/// <summary>
/// Joins outcomes with stored predictions. An outcome is acknowledged only once it is stored with its prediction, so that is first written
/// by whichever silo still holds it. Thread-safe.
/// </summary>
internal sealed class OutcomeRows(
    IQualityStore store,
    PredictionLog predictions,
    IEnumerable<IOutcomeObserver> observers,
    Lazy<PeerReports> peers,
    TimeProvider time,
    IOutcomeRowStore? rows = null,
    ClusterLinks? links = null,
    ModelSignatures? signatures = null
)
{
    /// <summary>After this long, a prediction has either been written or been lost.</summary>
    private static readonly TimeSpan WriteGracePeriod = TimeSpan.FromMinutes(1);

    /// <summary>Adds its prediction to each outcome whose key is known, and counts the ambiguous ones.</summary>
    /// <exception cref="InvalidInputException">A key is invalid, or the model has no key.</exception>
    /// <param name="newestVersion">The model's newest version that is not deleted; 0 if it has none.</param>
    /// <exception cref="UnavailableException">A silo that may have one of the rows did not respond.</exception>
    public async Task<(IReadOnlyList<OutcomeReport> Outcomes, int Ambiguous)> ResolveKeysAsync(
        string model,
        int newestVersion,
        RetrainingPolicy? policy,
        ColumnHistory? history,
        IReadOnlyList<OutcomeReport> outcomes,
        CancellationToken cancellationToken
    )
    {
        if (
            outcomes.Count > FeedbackRules.MaxOutcomes
            || outcomes.All(outcome => outcome is null or { Key: null, Unobservable: false })
        )
            return (outcomes, 0);

        foreach (var (index, outcome) in outcomes.Index())
        {
            if (FindProblem(model, policy, outcome) is { } problem)
                throw new InvalidInputException(
                    FormattableString.Invariant($"outcomes[{index}]{problem}")
                );
        }

        var keyed = outcomes.Index().Where(each => each.Item?.Key is not null).ToList();
        if (keyed.Count == 0)
            return (outcomes, 0);

        // A key that the import pseudonymized was stored as its pseudonym.
        if (
            signatures is not null
            && newestVersion > 0
            && await signatures.FindProtectionAsync(
                new(model, newestVersion),
                policy,
                cancellationToken
            )
                is { } protection
            && protection.Protects(policy!.Key!)
        )
            keyed =
            [
                .. keyed.Zip(
                    protection.Apply(policy.Key!, keyed.Select(each => each.Item.Key)),
                    (each, key) => (each.Index, each.Item with { Key = key })
                ),
            ];

        var matches = await MatchAsync(
            model,
            policy!,
            keyed.ConvertAll(each => new KeyedReport(
                each.Item.Key!,
                each.Item.Id,
                each.Item.Label,
                each.Item.Actual,
                each.Item.Correction
            )
            {
                Fits = each.Item.LabelName is { } label
                    ? version => history!.Predicts(version, label)
                    : null,
            }),
            cancellationToken
        );
        OutcomeReport[] resolved = [.. outcomes];
        foreach (var ((index, outcome), match) in keyed.Zip(matches))
        {
            if (match is not null)
                resolved[index] = outcome with
                {
                    Prediction = PredictionId.Parse(match.Id),
                    Row = match.Row,
                };
        }

        return (resolved, matches.Count(match => match is { IsAmbiguous: true }));
    }

    /// <summary>Returns a status for each outcome.</summary>
    /// <exception cref="UnavailableException">A silo that may have one of the rows did not respond. A repetition is safe.</exception>
    public async Task<JoinStatus[]> JoinAsync(
        JoinContext context,
        RetrainingPolicy? policy,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        CancellationToken cancellationToken
    )
    {
        if (outcomes.Count == 0)
            return [];

        await predictions.StoreAsync(
            context.Model,
            [
                .. outcomes
                    .Where(outcome => outcome.Key is null)
                    .Select(outcome => PredictionId.Parse(outcome.Id)),
            ],
            cancellationToken
        );
        var statuses = await store.JoinAsync(context, outcomes, cancellationToken);

        var young = time.GetUtcNow() - WriteGracePeriod;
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
            var again = await store.JoinAsync(
                context,
                missed.ConvertAll(index => outcomes[index]),
                cancellationToken
            );
            foreach (var (index, status) in missed.Zip(again))
                statuses[index] = status;
            if (!isComplete && missed.Exists(index => statuses[index] is JoinStatus.Unknown))
                throw CreateSilentPeerError(context.Model);
        }

        if (policy is not null)
        {
            foreach (var observer in observers)
                observer.Note(context.Model, policy);
        }

        return statuses;
    }

    /// <summary>Adds to the counts in the status of continuous training.</summary>
    public async Task CountAsync(
        string model,
        int unknown,
        int ambiguous,
        int mismatched,
        CancellationToken cancellationToken
    )
    {
        if (unknown > 0)
            await rows!.CountUnknownAsync(model, unknown, cancellationToken);
        if (ambiguous > 0)
            await rows!.CountAmbiguousAsync(model, ambiguous, cancellationToken);
        if (mismatched > 0)
            await rows!.CountMismatchedAsync(model, mismatched, cancellationToken);
    }

    private static UnavailableException CreateSilentPeerError(string model) =>
        new(
            $"A silo that may hold recent predictions of model '{model}' did not respond. Report the outcomes again; none counts twice."
        )
        {
            IsOutage = true,
        };

    private async Task<KeyMatch?[]> MatchAsync(
        string model,
        RetrainingPolicy policy,
        List<KeyedReport> reports,
        CancellationToken cancellationToken
    )
    {
        // A stored prediction of a key may not be its latest, unless each one is stored before it is answered.
        if (policy.Durable is not false && !predictions.IsBehind(model))
        {
            var stored = await rows!.FindByKeyAsync(model, reports, cancellationToken);
            if (AreFound(stored))
                return stored;
        }

        var isComplete = await StoreEverywhereAsync(model, cancellationToken);
        var matches = await rows!.FindByKeyAsync(model, reports, cancellationToken);
        if (
            !AreFound(matches) && await AwaitedCases.WaitAsync(rows, model, time, cancellationToken)
        )
            matches = await rows.FindByKeyAsync(model, reports, cancellationToken);
        return isComplete || !matches.Contains(null) ? matches : throw CreateSilentPeerError(model);

        // A prediction of another label may not be the key's only one.
        bool AreFound(KeyMatch?[] found) =>
            found
                .Zip(reports)
                .All(each =>
                    each.First is { } match
                    && each.Second.Fits?.Invoke(PredictionId.Parse(match.Id).Version) is not false
                );
    }

    /// <summary>Makes every silo store its predictions, and returns whether all did that are not suspended.</summary>
    private async Task<bool> StoreEverywhereAsync(string model, CancellationToken cancellationToken)
    {
        var responses = Task.WhenAll(peers.Value.Peers.Select(StoreOnAsync));
        var own = await predictions.TryFlushAsync(model, cancellationToken);
        return (await responses).All(isDone => isDone) && own;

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
            { Key: var key } when KeptColumns.FindKeyProblem(key) is { } problem =>
                $".key: {problem}",
            _ => null,
        };
}
