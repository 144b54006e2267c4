using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training.Validation;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Search;

/// <summary>Finds the date column by which an automatic search should validate when none was named.</summary>
public sealed class TimeDetection(ILocalArtifacts artifacts, IDatasetReader reader)
{
    /// <summary>Two folds by time need three distinct times.</summary>
    private const int MinTimes = 3;

    /// <summary>Returns the date column along which the target is autocorrelated; null if there is none or the search needs none.</summary>
    internal async Task<DependentColumn?> FindAsync(
        SearchDocument document,
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        if (document.Training is not null || (document.Time ?? dataset.Splits.Time) is not null)
            return null;

        var check = new RowDependenceCheck(
            SearchSubject.PlanOf(document, dataset).Model,
            dataset,
            Read
        );
        var found = await ScoringCalls.OffPoolAsync(check.FindTime, cancellationToken);
        return found is null || SearchFolds.CountValues(dataset, found.Column) < MinTimes
            ? null
            : found;

        // Runs on a thread of its own, which may block.
        IEnumerable<DatasetBatch> Read(IReadOnlyList<string> columns)
        {
            foreach (var shard in dataset.Shards)
            {
                using var file = artifacts
                    .AcquireAsync(shard.Artifact, cancellationToken)
                    .GetAwaiter()
                    .GetResult();
                foreach (var batch in reader.ReadShard(file.Path, dataset.Schema, columns))
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    yield return batch;
                }
            }
        }
    }
}
