using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Services.Serving.Forecasts;

/// <summary>Reads a forecast's columns from a dataset's shards.</summary>
internal sealed class SeriesFiles(
    ForecastPlan plan,
    ILocalArtifacts artifacts,
    IDatasetShards shards
)
{
    /// <summary>Returns the first of the forecast's columns that a version lacks or has with another type; otherwise null.</summary>
    public string? FindMissingColumn(HistoryCandidate dataset) =>
        plan.Columns()
            .Where(
                (name, position) =>
                    !dataset.Schema.Any(column => column.Name == name && Fits(column, position))
            )
            .FirstOrDefault();

    /// <param name="trainedOn">See <see cref="SeriesReader.TrainedOn"/>.</param>
    /// <exception cref="InvalidInputException">The version lacks a column, or has too many rows.</exception>
    public async Task<SeriesReader> ReadAsync(
        HistoryCandidate dataset,
        int? trainedOn,
        CancellationToken cancellationToken
    )
    {
        if (FindMissingColumn(dataset) is { } missing)
            throw new InvalidInputException(
                $"The forecast reads its history from {dataset.Name}, which lacks the column '{missing}' or has it with another type than in training."
            );

        var reader = new SeriesReader(plan) { TrainedOn = trainedOn };
        var hasKnown = reader.Known.Columns.All(name =>
            dataset.Schema.Any(column => column.Name == name)
        );
        List<DatasetColumn> columns =
        [
            .. reader
                .Columns.Concat(hasKnown ? reader.Known.Columns : [])
                .Select(name => dataset.Schema.First(column => column.Name == name)),
        ];
        foreach (var shard in dataset.Shards.Where(shard => shard.GetRuns().Any(dataset.Includes)))
        {
            using var file = await (dataset.Files ?? artifacts).AcquireAsync(
                shard.Artifact,
                cancellationToken
            );
            await DedicatedThread.RunAsync(() => Add(file.Path, shard), cancellationToken);
        }
        return reader;

        SeriesReader Add(string path, DatasetShard shard)
        {
            var runs = shard.GetRuns();
            foreach (
                var (batch, run) in shard.CutAtRuns(
                    shards.ReadRows(path, columns, 0, long.MaxValue)
                )
            )
            {
                if (dataset.Includes(runs[run]))
                    reader.Add(
                        hasKnown ? reader.Known.Take(batch) : batch,
                        runs[run].GetImportVersion()
                    );
            }
            return reader;
        }
    }

    private bool Fits(DatasetColumn column, int position) =>
        position < plan.Keys.Count
            ? column.Kind == plan.Keys[position].Kind
            : column.Kind is ColumnKind.Number or ColumnKind.Integer;
}
