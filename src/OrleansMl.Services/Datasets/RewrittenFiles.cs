using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Services.Validation;

namespace OrleansMl.Services.Datasets;

/// <summary>Blocks an append that would duplicate rows because a file was rewritten. A file that was replaced by other rows passes.</summary>
internal static class RewrittenFiles
{
    /// <summary>Returns the verdict with an anomaly for each rewritten file that repeats its earlier rows.</summary>
    public static async Task<DatasetVerdict?> CheckAsync(
        DataValidation validation,
        IEnumerable<ImportFile> files,
        DatasetManifest? parent,
        DatasetImportResult result,
        DatasetVerdict? verdict,
        CancellationToken cancellationToken
    )
    {
        foreach (var file in files.Where(file => file.IsRewritten && parent is not null))
        {
            var overlap = await validation.FindOverlapAsync(
                result.Schema,
                result.Shards.GetRanges(),
                parent!.Shards.GetRanges(),
                file.Name,
                cancellationToken
            );
            if (!overlap.IsRepetition)
                continue;

            var anomaly = new DataAnomaly
            {
                Kind = AnomalyKind.RepeatedRows,
                Text =
                    $"{file.Name} was rewritten, not extended: {overlap.Shared:#,0} of its {overlap.Rows:#,0} rows are already in {parent.Id}. Put the new rows into a new file. To replace the earlier rows instead, first block the dataset versions that added them, then unblock this new version",
                Figure = (double)overlap.Shared / overlap.Rows,
                Blocks = true,
            };
            verdict = new DatasetVerdict
            {
                Version = 0,
                IsBlocked = true,
                Anomalies = [anomaly, .. verdict?.Anomalies ?? []],
            };
        }
        return verdict;
    }
}
