using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Services.Serving.Residency;

namespace OrleansMl.Services.Monitoring;

/// <summary>Matches outcomes with rows that are stored, or that some silo is about to store. The other silos are asked only about the rest.</summary>
internal sealed class OutcomeMatcher(
    IQualityStore store,
    PendingPredictions pending,
    Lazy<PeerReports> peers,
    TimeProvider time
)
{
    /// <summary>After this long, a prediction has either been written or been lost.</summary>
    public static readonly TimeSpan WriteGracePeriod = TimeSpan.FromMinutes(1);

    public static UnavailableException CreateSilentPeerError(string model) =>
        new(
            $"A silo that may hold recent predictions of model '{model}' did not respond. Report the outcomes again; none counts twice."
        )
        {
            IsOutage = true,
        };

    /// <summary>Returns a status for each outcome.</summary>
    /// <exception cref="UnavailableException">A silo that may have one of the rows did not respond. A repetition is safe.</exception>
    public async Task<JoinStatus[]> JoinAsync(
        JoinContext context,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        CancellationToken cancellationToken
    )
    {
        var statuses = await store.JoinAsync(
            context,
            [
                .. outcomes.Select(outcome =>
                    outcome with
                    {
                        IsEarly = outcome.Row < pending.CountRows(context.Model, IdOf(outcome)),
                    }
                ),
            ],
            cancellationToken
        );

        var young = time.GetUtcNow() - WriteGracePeriod;
        var missed = outcomes
            .Index()
            .Where(each => statuses[each.Index] is JoinStatus.Unknown && each.Item.At >= young)
            .ToList();
        if (missed.Count == 0 || !peers.Value.Peers.Any())
            return statuses;

        var again = await JoinWithPeersAsync(
            context,
            [.. missed.Select(each => each.Item)],
            cancellationToken
        );
        foreach (var (outcome, status) in missed.Zip(again))
            statuses[outcome.Index] = status;
        return statuses;
    }

    private static PredictionId IdOf(GroundTruthOutcome outcome) => PredictionId.Parse(outcome.Id);

    private async Task<JoinStatus[]> JoinWithPeersAsync(
        JoinContext context,
        GroundTruthOutcome[] outcomes,
        CancellationToken cancellationToken
    )
    {
        var ids = Array.ConvertAll(outcomes, IdOf);
        var responses = await Task.WhenAll(
            peers.Value.Peers.Select(silo =>
                peers.Value.QueryAsync(
                    silo,
                    service => service.CountPendingRowsAsync(context.Model, ids, cancellationToken),
                    cancellationToken
                )
            )
        );

        // The rows that no silo holds are looked up again too, because they may have been stored meanwhile.
        var statuses = await store.JoinAsync(
            context,
            [
                .. outcomes.Select(
                    (outcome, index) =>
                        outcome with
                        {
                            IsEarly = responses.Any(rows => outcome.Row < rows?[index]),
                        }
                ),
            ],
            cancellationToken
        );
        if (responses.Contains(null) && statuses.Contains(JoinStatus.Unknown))
            throw CreateSilentPeerError(context.Model);
        return statuses;
    }
}
