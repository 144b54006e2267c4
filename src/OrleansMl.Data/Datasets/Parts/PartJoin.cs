using System.Runtime.InteropServices;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Parts;
using OrleansMl.Data.Datasets.Splitting;

namespace OrleansMl.Data.Datasets.Parts;

/// <summary>Joins an import's parts in order, to the rows and splits that one pass over all files gives. Not thread-safe.</summary>
internal sealed class PartJoin(DatasetImportRequest request, StatisticsLimits limits)
{
    private const int HashesPerRead = 8_192;

    private readonly List<DatasetShard> _shards = [];
    private readonly StatisticsSum _statistics = new(limits);
    private readonly PartNotes _notes = new();
    private readonly OrderedDictionary<string, PersonalColumn> _personalData = [];
    private readonly HashSet<string> _skippedColumns = [];
    private ImportedPart? _first;
    private TableOptions? _form;
    private CountedRows? _rows;
    private CountedRows? _withoutIds;

    /// <summary>Adds a part, or returns false if it was read in another way than the earlier ones. Blocks.</summary>
    /// <param name="hashes">The local file of <see cref="ImportedPart.Hashes"/>.</param>
    public bool TryAdd(IReadOnlyList<DatasetSourceFile> files, ImportedPart part, string? hashes)
    {
        if (part.Rows.Shards.Count == 0)
        {
            _notes.Add(files, part.Rows.Reading);
            return true;
        }

        _first ??= part;
        if (!Agrees(_first, part) || !TryAddForm(part.Rows.Form))
            return false;

        _skippedColumns.UnionWith(part.Rows.SkippedColumns);
        _shards.AddRange(part.Rows.Shards);
        _statistics.Add(part.Rows.Statistics);
        _notes.Add(files, part.Rows.Reading);
        foreach (var column in part.Rows.PersonalData)
            _personalData.TryAdd(column.Column, column);
        if (hashes is not null)
            Count(part, hashes);
        return true;
    }

    /// <summary>Returns the whole version with the <see cref="SplitHashes.Counts"/> of its new rows; null if there are none. Blocks.</summary>
    public (DatasetImportResult Rows, CountedRows? Counts)? Complete()
    {
        if (_first?.Rows is not { } first)
            return null;

        var added = _statistics.ToStatistics();
        var parent = request.AppendTo;
        var schema = StatisticsSum.MarkNullable(
            first.Schema,
            [.. added, .. parent?.Statistics ?? []]
        );
        var result = first with
        {
            Schema = schema,
            Shards = _shards,
            Statistics = ImportRun.AddToParent(parent, schema, added, limits),
            Source = string.Join(", ", request.Files.Select(file => file.Name)),
            Reading = _notes.ToSentences(),
            SkippedColumns = _skippedColumns,
            Form = _form,
            PersonalData = [.. _personalData.Values],
        };
        return (result, _rows is { Counts.HasRepeats: true } ? _rows : _withoutIds ?? _rows);
    }

    private static bool Agrees(ImportedPart first, ImportedPart part) =>
        (first.Decisions, first.Rows.Splits, SchemaOf(first))
            == (part.Decisions, part.Rows.Splits, SchemaOf(part))
        && (
            first.ColumnsWithoutIds is null
            || first.ColumnsWithoutIds.SequenceEqual(part.ColumnsWithoutIds ?? [])
        );

    private static string SchemaOf(ImportedPart part) =>
        JsonSerializer.Serialize(
            part.Rows.Schema.Select(column => column with { Nullable = false }),
            ContractsJson.Options
        );

    private static bool Fits(string? known, string? found) =>
        known is null || found is null || known == found;

    private bool TryAddForm(TableOptions? form)
    {
        if (
            !Fits(_form?.DecimalMark, form?.DecimalMark) || !Fits(_form?.DateOrder, form?.DateOrder)
        )
            return false;

        _form = _form is null
            ? form
            : _form with
            {
                DecimalMark = _form.DecimalMark ?? form?.DecimalMark,
                DateOrder = _form.DateOrder ?? form?.DateOrder,
            };
        return true;
    }

    private void Count(ImportedPart part, string path)
    {
        var schema = part.Rows.Schema;
        _rows ??= new(schema, [.. Enumerable.Range(0, schema.Count)]);
        _withoutIds ??= _first!.ColumnsWithoutIds is { } columns ? new(schema, [.. columns]) : null;

        var stride = part.ColumnsWithoutIds is null ? 1 : 2;
        var hashes = new ulong[HashesPerRead];
        var bytes = MemoryMarshal.AsBytes(hashes.AsSpan());
        using var file = File.OpenRead(path);
        while (file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) is > 0 and var read)
        {
            for (var i = 0; i < read / sizeof(ulong); i += stride)
            {
                _rows.AddLater(hashes[i]);
                _withoutIds?.AddLater(hashes[i + 1]);
            }
        }
    }
}
