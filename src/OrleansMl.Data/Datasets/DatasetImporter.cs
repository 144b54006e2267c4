using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;

namespace OrleansMl.Data.Datasets;

/// <summary>
/// Imports on a thread of its own and stores shards as they are closed. A failed import leaves no dataset: shards stored
/// before it failed are referred to by nobody and fall to garbage collection. They are not deleted here, since another
/// dataset may share their bytes.
/// </summary>
internal sealed class DatasetImporter(
    IShardSink sink,
    IDatasetResplitter resplitter,
    IOptions<DataOptions> options
) : IDatasetImporter
{
    public async Task<DatasetImportResult> ImportAsync(
        DatasetImportRequest request,
        IProgress<DatasetImportProgress>? progress,
        CancellationToken cancellationToken
    )
    {
        var limits = options.Value;
        request = request with { Splits = SplitColumns.Resolve(request.Splits, request.AppendTo) };
        Check(request, limits);
        using var directory = new ImportDirectory(limits.TemporaryDirectory ?? Path.GetTempPath());
        using var run = new ImportRun(request, limits, directory.Path, progress);
        var result = await ImportAsync(run, request, cancellationToken);
        if (SplitColumns.DescribeChange(request.Splits, request.AppendTo) is { } warning)
            result = result with { Reading = [.. result.Reading, warning] };
        if (!SplitColumns.DecideSplits(result.Splits))
            return result;

        var split = await resplitter.ResplitAsync(
            result.Schema,
            result.Splits,
            request.AppendTo,
            result.Shards,
            cancellationToken
        );
        return result with
        {
            Shards = split.AddedShards,
            ParentShards = request.AppendTo is null ? null : split.ParentShards,
            Splits = split.Splits,
            Statistics = split.Statistics,
            Reading = [.. result.Reading, .. split.Notes],
        };
    }

    private async Task<DatasetImportResult> ImportAsync(
        ImportRun run,
        DatasetImportRequest request,
        CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var reading = Task.Factory.StartNew(
            () => run.Execute(stop.Token),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        try
        {
            var shards = new List<DatasetShard>();
            await foreach (var (path, rows) in run.Shards.ReadAllAsync(cancellationToken))
            {
                if (path is null)
                    shards.Clear();
                else
                    shards.Add(await StoreAsync(path, rows, request, cancellationToken));
                run.Taken();
            }
            var (schema, statistics, source) = await reading;
            var units = source.Units;
            return new DatasetImportResult(
                schema,
                shards.ConvertAll(shard => shard with { Units = units }),
                request.Splits,
                statistics,
                string.Join(", ", request.Files.Select(f => f.Name))
            )
            {
                Reading = [.. source.Reading, .. Spellings.Notes(schema, statistics)],
                Form = source.Form,
                Layout = source.Layout,
                PersonalData =
                [
                    .. source.Columns.UnionBy(request.AppendTo?.PersonalData ?? [], c => c.Column),
                ],
            };
        }
        finally
        {
            // The thread owns files in the folder that goes next: it must have ended, however it did.
            await stop.CancelAsync();
            await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<DatasetShard> StoreAsync(
        string path,
        long rows,
        DatasetImportRequest request,
        CancellationToken cancellationToken
    )
    {
        await using var file = new FileStream(
            path,
            FileMode.Open,
            FileAccess.Read,
            FileShare.None,
            1,
            FileOptions.Asynchronous | FileOptions.SequentialScan | FileOptions.DeleteOnClose
        );
        var stored = await sink.StoreAsync(file, cancellationToken);
        return new DatasetShard
        {
            Artifact = stored.Id,
            Rows = rows,
            Bytes = stored.Bytes,
            SinceVersion = (request.AppendTo?.Id.Version ?? 0) + 1,
        };
    }

    private static void Check(DatasetImportRequest request, DataOptions limits)
    {
        SplitAssigner.Check(request.Splits);
        if (request.Files.Count == 0)
            throw new InvalidInputException(
                $"Dataset '{request.Name}': expected at least one file to import, got none."
            );
        if (request.Files.FirstOrDefault(f => !File.Exists(f.Path)) is { } gone)
            throw new InvalidInputException(
                $"{gone.Name}: the file was not found or is not readable."
            );
        if (request.Files.Count > limits.MaxFiles)
            throw new InvalidInputException(
                $"Dataset '{request.Name}': expected at most {limits.MaxFiles} files (Data:{nameof(DataOptions.MaxFiles)}), got {request.Files.Count}."
            );
    }
}
