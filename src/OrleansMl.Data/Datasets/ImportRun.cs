using System.Threading.Channels;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Data.Datasets.Images;
using OrleansMl.Data.Datasets.Lakes;
using OrleansMl.Data.Datasets.Parts;
using OrleansMl.Data.Datasets.Splitting;
using OrleansMl.Data.Datasets.Tables;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets;

/// <summary>
/// The blocking part of an import, run on a dedicated thread: reads batches, assigns splits, computes statistics and writes shards. Closed
/// shards are passed through <see cref="Outputs"/>, with backpressure.
/// </summary>
internal sealed class ImportRun : IDisposable
{
    private readonly DatasetImportRequest _request;
    private readonly DataOptions _options;
    private readonly string _directory;
    private readonly IProgress<DatasetImportProgress>? _progress;
    private readonly Channel<ImportOutput> _outputs = Channel.CreateUnbounded<ImportOutput>();
    private readonly KnownImages _known;
    private readonly SemaphoreSlim _inFlight;
    private readonly SourceRuns _runs;
    private ShardWriter? _writer;

    private int _count;
    private long _rows;

    public ImportRun(
        DatasetImportRequest request,
        DataOptions options,
        string directory,
        KnownImages known,
        IProgress<DatasetImportProgress>? progress
    )
    {
        _request = request;
        _options = options;
        _directory = directory;
        _known = known;
        _runs = new SourceRuns((request.AppendTo?.Id.Version ?? 0) + 1);
        _progress = progress;
        _inFlight = new SemaphoreSlim(options.MaxShardsInFlight);
    }

    /// <summary>Closed files; whoever takes one calls <see cref="OnShardStored"/> when it is stored.</summary>
    public ChannelReader<ImportOutput> Outputs => _outputs.Reader;

    /// <summary>The notes about skipped and duplicate images; complete when <see cref="Execute"/> has returned.</summary>
    public IReadOnlyList<string> ImageNotes { get; private set; } = [];

    /// <summary>Null unless the rows are split by hash; complete when <see cref="Execute"/> has returned.</summary>
    public SplitHashes? Hashes { get; private set; }

    /// <summary>Makes this the run of a part, and receives the hashes of its rows.</summary>
    public BinaryWriter? HashLog { get; init; }

    /// <inheritdoc cref="IRowSource.Decisions"/>
    public string? Decisions { get; private set; }

    /// <summary>Returns the statistics of a version that has some added rows.</summary>
    public static IReadOnlyList<SplitStatistics> AddToParent(
        DatasetManifest? parent,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<SplitStatistics> added,
        StatisticsLimits limits
    ) => parent is null ? added : DatasetStatistics.Combine(Inherit(parent, schema), added, limits);

    /// <summary>Signals that a shard was stored and its file deleted, allowing the next one through.</summary>
    public void OnShardStored() => _inFlight.Release();

    /// <summary>Runs the import. Returns the whole version's schema and statistics, and the source, which describes how it was read.</summary>
    public (
        IReadOnlyList<DatasetColumn> Schema,
        IReadOnlyList<SplitStatistics> Statistics,
        ProtectedSource Source
    ) Execute(CancellationToken cancellationToken)
    {
        try
        {
            using var images = new ImageCollector(
                _directory,
                _known.Stored,
                _options,
                pack => Send(new ImportOutput.Pack(pack), cancellationToken),
                cancellationToken
            );
            using var sources = new ImportSources(_options, _directory, images);
            try
            {
                return Import(sources, images, isWhole: false, cancellationToken);
            }
            catch (ReadAgainException)
            {
                Forget(cancellationToken);
                return Import(sources, images, isWhole: true, cancellationToken);
            }
        }
        catch (InvalidInputException error) when (RevealsPersonalData(error))
        {
            throw Redact(error);
        }
        finally
        {
            _outputs.Writer.TryComplete();
        }
    }

    public void Dispose()
    {
        _writer?.Dispose();
        _inFlight.Dispose();
    }

    // The task stores and logs the error, so the original cannot be its inner exception.
    private static InvalidInputException Redact(Exception error) =>
        new(PersonalText.Redact(error.Message));

    private bool RevealsPersonalData(Exception error) =>
        _request.PersonalData.ProtectsAny && PersonalText.Redact(error.Message) != error.Message;

    // Discards the output of the first pass.
    private void Forget(CancellationToken cancellationToken)
    {
        _writer?.Dispose();
        _writer = null;
        _rows = 0;
        _runs.Take();
        HashLog?.BaseStream.SetLength(0);
        Send(new ImportOutput.Restart(), cancellationToken);
    }

    private (IReadOnlyList<DatasetColumn>, IReadOnlyList<SplitStatistics>, ProtectedSource) Import(
        ImportSources sources,
        ImageCollector images,
        bool isWhole,
        CancellationToken cancellationToken
    )
    {
        // No row may be written before it is known which columns to protect, so that takes a pass of its own.
        var request = _request;
        List<PersonalColumn> flagged = [];
        if (request.PersonalData is { ForFlagged: not null } plan)
        {
            using var screened = sources.Open(request, isWhole, cancellationToken);
            flagged = ProtectedSource.Screen(screened, plan, cancellationToken);
            request = request with { PersonalData = plan.WithFlagged(flagged) };
        }

        using var files = sources.Open(request, isWhole, cancellationToken);
        using var source = new ProtectedSource(files, request) { Screened = flagged };
        var (schema, statistics) = Import(source, images, cancellationToken);
        return (schema, statistics, source);
    }

    private (IReadOnlyList<DatasetColumn>, IReadOnlyList<SplitStatistics>) Import(
        ProtectedSource source,
        ImageCollector images,
        CancellationToken cancellationToken
    )
    {
        var splits = _request.Splits;
        // The split column and the transient key are metadata, not data.
        var kept = source
            .Schema.Where(c => splits.Kind != SplitKind.Given || c.Name != splits.Column)
            .Where(c =>
                c.Name != SplitPolicy.TransientKey
                || _request.AppendTo?.Schema.Any(stored => stored.Name == c.Name) is true
            )
            .ToArray();
        CheckColumns(kept);
        Decisions = source.Decisions;
        if (HashLog is not null && (Decisions is null || !PartPlan.Allows(kept)))
            throw new NotDivisibleException("These rows depend on the other files.");

        var parent = _request.AppendTo;
        var schema = parent is null ? kept : AppendSchema(parent, kept);
        var ordinals = schema
            .Select(c => source.Schema.TakeWhile(s => s.Name != c.Name).Count())
            .ToArray();
        var splitter = new RowSplitter(
            _request,
            source.Schema,
            schema,
            source.ProvidesTestSplit,
            HashLog
        );
        Hashes = splitter.Hashes;
        var duplicates = new DuplicateImages(schema, splits, _known);
        var limits = _options.StatisticsLimits;
        var statistics = new DatasetStatistics(schema, HashLog is null ? limits : limits.ForPart());
        var masks = new MaskInventory(schema);
        images.Masks = masks;

        foreach (
            var batch in source
                .ReadBatches(cancellationToken)
                .Without(f => f.KnownRows, source.Schema)
        )
        {
            var columns = ordinals.Select(o => batch.Columns[o]).ToArray();
            var rows = new DatasetBatch(batch.Rows, splitter.Split(batch, columns), columns)
            {
                Lines = batch.Lines,
                File = batch.File,
            };
            duplicates.Apply(rows, areSplitsGiven: batch.GivenSplit is not null);
            statistics.Add(rows);
            masks.AddRows(rows);
            Write(rows, batch.Origin?.Source, schema, cancellationToken);
            _rows += batch.Rows;
            _progress?.Report(
                new DatasetImportProgress(_rows, source.BytesRead, source.BytesTotal)
            );
        }
        HandOver(cancellationToken);
        ImageNotes =
        [
            .. images.Complete(_request.SkipBadImages),
            .. duplicates.Notes(),
            .. masks.Notes(),
        ];
        if (_rows == 0 && !_request.AllowsEmpty)
            throw new InvalidInputException(
                $"Dataset '{_request.Name}': expected at least one row, got none in {string.Join(", ", _request.Files.Select(f => f.Name))}."
            );
        return Result([.. schema.Select(masks.Describe)], statistics, parent);
    }

    private (IReadOnlyList<DatasetColumn> Schema, IReadOnlyList<SplitStatistics> Statistics) Result(
        IReadOnlyList<DatasetColumn> schema,
        DatasetStatistics statistics,
        DatasetManifest? parent
    )
    {
        var nullable = schema
            .Select(
                (c, i) =>
                    c with
                    {
                        Nullable =
                            statistics.HasMissing(i)
                            || parent?.Schema.Any(p => p.Name == c.Name && p.Nullable) == true,
                    }
            )
            .ToArray();
        var added = statistics.ToStatistics();
        var earlier = Inherit(parent, schema);
        return (
            [.. nullable.Select(Measure)],
            AddToParent(parent, schema, added, _options.StatisticsLimits)
        );

        DatasetColumn Measure(DatasetColumn column, int i) =>
            column.Kind is not ColumnKind.Tensor
                ? column
                : TensorColumns.Measure(
                    column,
                    [.. earlier.Concat(added).Select(split => split.Columns[i])],
                    _request.ColumnKinds.TryGetValue(column.Name, out var requested)
                        ? requested
                        : null,
                    parent?.Schema[i]
                );
    }

    private static List<SplitStatistics> Inherit(
        DatasetManifest? parent,
        IReadOnlyList<DatasetColumn> schema
    ) =>
        [
            .. parent?.Statistics.Select(s =>
                WithTensors(Widened(s, schema), parent.Schema, schema)
            )
                ?? [],
        ];

    private static SplitStatistics WithTensors(
        SplitStatistics split,
        IReadOnlyList<DatasetColumn> earlier,
        IReadOnlyList<DatasetColumn> schema
    ) =>
        split with
        {
            Columns =
            [
                .. split.Columns.Select(
                    (column, i) =>
                        (earlier[i].Kind, schema[i].Kind) is (ColumnKind.Vector, ColumnKind.Tensor)
                            ? TensorColumns.Widen(column, earlier[i])
                            : column
                ),
            ],
        };

    // Float columns have no value counts. Drop the earlier integer counts, which would appear to cover all rows.
    internal static SplitStatistics Widened(
        SplitStatistics split,
        IReadOnlyList<DatasetColumn> schema
    ) =>
        split with
        {
            Columns =
            [
                .. split.Columns.Zip(schema, (c, column) =>
                    column.Kind == ColumnKind.Number
                        ? c with
                        {
                            Values = [],
                            ValuesTruncated = false,
                        }
                        : c
                ),
            ],
        };

    private IReadOnlyList<DatasetColumn> AppendSchema(DatasetManifest parent, DatasetColumn[] added)
    {
        try
        {
            return DatasetSchemas.Append(parent, added);
        }
        catch (InvalidInputException error)
            when (_request is { Rows: not null } or { Files: [{ IsObjectKey: true }, ..] })
        {
            throw new InvalidInputException(
                $"{error.Message} To change the dataset's columns, run a full sync (--full).",
                error
            );
        }
    }

    private void CheckColumns(DatasetColumn[] columns)
    {
        if (columns.Length == 0)
            throw new InvalidInputException(
                $"Dataset '{_request.Name}': expected at least one data column, got none."
            );
        if (columns.Length > _options.MaxColumns)
            throw new InvalidInputException(
                Invariant(
                    $"Dataset '{_request.Name}': expected at most {_options.MaxColumns} columns (Data:{nameof(DataOptions.MaxColumns)}), got {columns.Length}."
                )
            );

        if (columns.Any(c => c.Name == DatasetSplits.ColumnName))
            throw new InvalidInputException(
                $"Dataset '{_request.Name}': the column name '{DatasetSplits.ColumnName}' is reserved. Rename the column."
            );
    }

    private void Write(
        DatasetBatch rows,
        string? source,
        IReadOnlyList<DatasetColumn> schema,
        CancellationToken cancellationToken
    )
    {
        if (_writer is not null && _writer.Rows + rows.Rows > _options.MaxRowsPerShard)
            HandOver(cancellationToken);
        _writer ??= new ShardWriter(
            Path.Combine(_directory, Invariant($"{_count++}.parquet")),
            schema,
            withLines: rows.Lines is not null
        );
        _writer.Write(rows);
        _runs.Add(source, rows.Rows);
        if (_writer.ValueBytes >= _options.MaxBytesPerShard)
            HandOver(cancellationToken);
    }

    private void HandOver(CancellationToken cancellationToken)
    {
        if (_writer is null)
            return;
        _writer.Close();
        Send(
            new ImportOutput.Shard(_writer.Path, _writer.Rows) { Runs = _runs.Take() },
            cancellationToken
        );
        _writer.Dispose();
        _writer = null;
    }

    private void Send(ImportOutput output, CancellationToken cancellationToken)
    {
        _inFlight.Wait(cancellationToken);
        _outputs.Writer.TryWrite(output);
    }
}
