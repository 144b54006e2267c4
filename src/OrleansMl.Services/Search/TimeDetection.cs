using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training.Validation;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Services.Search;

/// <summary>Finds the date column by which an automatic search should validate when none was named.</summary>
public sealed class TimeDetection(BlockingRowReader rows)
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
            document.Outcomes?.KnownAt,
            columns => rows.Read(dataset, columns, cancellationToken)
        );
        var found = await DedicatedThread.RunAsync(check.FindTime, cancellationToken);
        return found is null || SearchFolds.CountValues(dataset, found.Column) < MinTimes
            ? null
            : found;
    }
}
