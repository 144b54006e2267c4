using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Retraining.Core.Backtests;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Retraining.Backtests;

/// <summary>Purges the datasets that were uploaded for a backtest. The deletion sweep finds those of a backtest that never got here.</summary>
internal sealed class BacktestCleanup(Lazy<IDeletions> deletions)
{
    public async Task PurgeUploadsAsync(BacktestDocument document)
    {
        foreach (var upload in document.ListUploads())
        {
            try
            {
                // The task itself still counts as a user of the dataset.
                await deletions.Value.DeleteAsync(
                    new(DeletionKinds.Dataset, upload),
                    new() { Purge = true, Force = true },
                    BacktestDocument.Kind,
                    CancellationToken.None
                );
            }
            catch (NotFoundException)
            {
                // An earlier attempt purged it.
            }
        }
    }
}
