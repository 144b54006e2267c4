using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Datasets.Splitting.Repeats;
using OrleansMl.Core.Operations;
using OrleansMl.Data.Datasets.Images;
using OrleansMl.Data.Datasets.Lakes;
using OrleansMl.Data.Datasets.Parts;
using OrleansMl.Data.Datasets.Splitting;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets;

/// <summary>
/// Reads rows in parts or in one pass, and then decides the splits that need all of them. A failed import creates no dataset. Its shards are left to garbage collection
/// rather than deleted, since another dataset may share their content.
/// </summary>
internal sealed class DatasetImporter(
    IShardSink sink,
    IDatasetResplitter resplitter,
    ILocalArtifacts artifacts,
    IOptions<DataOptions> options
) : IDatasetImporter
{
    private readonly FileImporter _files = new(sink);

    public async Task<DatasetImportResult> ImportAsync(
        DatasetImportRequest request,
        IProgress<DatasetImportProgress>? progress,
        CancellationToken cancellationToken
    )
    {
        using var folders = new TableFolders(options.Value);
        var files = await folders.ExpandAsync(request, cancellationToken);
        return folders.Describe(
            await ImportFilesAsync(files, progress, cancellationToken),
            request
        );
    }

    private async Task<DatasetImportResult> ImportFilesAsync(
        DatasetImportRequest request,
        IProgress<DatasetImportProgress>? progress,
        CancellationToken cancellationToken
    )
    {
        var limits = options.Value;
        request = request with { Splits = SplitColumns.Resolve(request.Splits, request.AppendTo) };
        Check(request, limits);
        var forecast = await DedicatedThread.RunAsync(
            () => BoundaryForecast.Apply(request, limits, cancellationToken),
            cancellationToken
        );
        var planned = request with { Splits = forecast };
        using var directory = new ImportDirectory(limits.TemporaryDirectory ?? Path.GetTempPath());
        var (result, counts) = await new PartImporter(sink, artifacts, options).TryImportAsync(
            planned,
            progress,
            cancellationToken
        ) ?? await ReadAsync(planned, directory.Path, progress, cancellationToken);
        if (result.Shards.Count > 0)
            result = result with
            {
                Reading =
                [
                    .. result.Reading,
                    .. ImageNames.FindPathColumns(result.Schema, result.Statistics),
                    .. Spellings.Notes(result.Schema, result.Statistics),
                    .. KeyWarnings.Of(request.Splits, result.Statistics),
                ],
            };
        if (SplitColumns.DescribeChange(request.Splits, request.AppendTo) is { } warning)
            result = result with { Reading = [.. result.Reading, warning] };

        // The count would reveal something about a private dataset's rows.
        if (
            request is { AppendTo: { Rows: > 0 } parent, Repeats: not RepeatHandling.Spread }
            && result.Shards.Count > 0
            && await ResentRows.DescribeAsync(result, parent, artifacts, cancellationToken)
                is { } copies
        )
            result = result with { Reading = [.. result.Reading, copies] };
        if (result.Shards.Count > 0 && counts is not null)
        {
            using var spreader = new RepeatSpreader(
                artifacts,
                _files.StoreAsync,
                directory.Path,
                cancellationToken
            );
            var added = new DatasetStatistics(result.Schema, limits.StatisticsLimits);
            if (await spreader.SpreadAsync(result, request.AppendTo, counts, added) is { } spread)
                return result with
                {
                    Shards = spread,
                    Splits = result.Splits with { SpreadsRepeats = true },
                    Statistics = ImportRun.AddToParent(
                        request.AppendTo,
                        result.Schema,
                        added.ToStatistics(),
                        limits.StatisticsLimits
                    ),
                };
        }
        if (result.Shards.Count == 0 || !SplitColumns.DecideSplits(result.Splits))
            return result;

        var split = await resplitter.ResplitAsync(
            new(request.Name, result.Schema, request.Splits, request.AppendTo, result.Shards)
            {
                Statistics = request.AppendTo is null ? result.Statistics : null,
            },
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

    private async Task<(DatasetImportResult, CountedRows?)> ReadAsync(
        DatasetImportRequest request,
        string directory,
        IProgress<DatasetImportProgress>? progress,
        CancellationToken cancellationToken
    )
    {
        var known = await KnownImages.ReadAsync(request.AppendTo, artifacts, cancellationToken);
        using var run = new ImportRun(request, options.Value, directory, known, progress);
        return (await _files.ImportAsync(run, request, cancellationToken), run.Hashes?.Counts);
    }

    private static void Check(DatasetImportRequest request, DataOptions limits)
    {
        SplitAssigner.Check(request.Splits);
        if (request is { Files.Count: 0, Rows: null })
            throw new InvalidInputException(
                $"Dataset '{request.Name}': expected at least one file to import, got none."
            );
        if (request.Files.FirstOrDefault(f => !File.Exists(f.Path)) is { } gone)
            throw new InvalidInputException(
                $"{gone.Name}: the file was not found or is not readable."
            );
        if (request.Files.Count > limits.MaxFiles)
            throw new InvalidInputException(
                Invariant(
                    $"Dataset '{request.Name}': expected at most {limits.MaxFiles} files (Data:{nameof(DataOptions.MaxFiles)}), got {request.Files.Count}."
                )
            );
    }
}
