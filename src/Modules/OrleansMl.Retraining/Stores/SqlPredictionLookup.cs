using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Retraining.Core.Explanations;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Serving.Predictions;

namespace OrleansMl.Retraining.Stores;

/// <inheritdoc/>
internal sealed class SqlPredictionLookup(Database database) : IPredictionLookup
{
    private const string What = "read a prediction";

    public Task<LoggedPrediction?> FindAsync(
        string model,
        string id,
        int row,
        CancellationToken cancellationToken
    ) =>
        PredictionSession.ReadAsync(
            database,
            What,
            model,
            session => ReadAsync(session, (id, row)),
            cancellationToken
        );

    public async Task<LoggedPrediction?> FindLatestAsync(
        string model,
        string key,
        CancellationToken cancellationToken
    )
    {
        // A session keeps the blocks that it has read, and this one reads them without their inputs.
        var latest = await PredictionSession.ReadAsync(
            database,
            What,
            model,
            async session =>
            {
                var hash = PredictionTerms.HashKey(key);
                var rows = await session.FindByKeysAsync([(hash, key)], KeyCases.RecentBlocks);
                return rows[hash].LastOrDefault(row => row.Prediction.IsServed)?.Identity;
            },
            cancellationToken
        );
        return latest is var (id, row) ? await FindAsync(model, id, row, cancellationToken) : null;
    }

    private static async Task<LoggedPrediction?> ReadAsync(
        PredictionSession session,
        (string Id, int Row) identity
    ) =>
        (await session.FindAsync([identity], withInputs: true))
            .GetValueOrDefault(identity)
            ?.ToOutcomeRow()
            .Prediction;
}
