using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Datasets.Lakes;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Data.Datasets.Images;

namespace OrleansMl.Data.Datasets.Lakes;

/// <summary>Reads the files of a sync as an import would, and compares their rows with stored ones by a 64-bit hash of all values.</summary>
internal sealed class MatchRun(
    IReadOnlyList<(string Path, ShardRange Rows, IReadOnlyList<DatasetColumn> Schema)> stale,
    DataOptions limits,
    CancellationToken cancellationToken
)
{
    private int Rows => (int)stale.Sum(part => part.Rows.Rows);

    public RowMatch? Execute(DatasetImportRequest request, bool isWhole)
    {
        var parent = request.AppendTo!;
        if (request.Files.Count == 0)
            return Rows == 0
                ? null
                : new(
                    request,
                    parent.Schema,
                    parent.PersonalData ?? [],
                    Enumerable.Repeat(RowMatch.Gone, Rows).ToArray()
                );

        List<PersonalColumn> flagged = [];
        using (var probe = RowSources.Open(request, limits, isWhole, images: null))
        {
            using var kept = new ProtectedSource(probe, request);
            if (Rows == 0 && !FindAdded(request, kept.Schema).Any())
                return null;
            if (request.PersonalData is { ForFlagged: not null } plan)
            {
                flagged = ProtectedSource.Screen(probe, plan, cancellationToken);
                request = request with { PersonalData = plan.WithFlagged(flagged) };
            }
        }

        // Embedded images are compared by their hashes, so their packs are discarded.
        using var directory = new ImportDirectory(limits.TemporaryDirectory ?? Path.GetTempPath());
        using var images = new ImageCollector(
            directory.Path,
            [],
            limits,
            _ => { },
            cancellationToken
        );
        using var files = RowSources.Open(request, limits, isWhole, images);
        using var source = new ProtectedSource(files, request) { Screened = flagged };
        var schema = Widen(request, source.Schema);
        var rows = new StaleRows(HashStored(schema, request.Splits));
        var rest = Match(request, source, schema, rows);
        return new RowMatch(
            request with
            {
                Files = rest,
            },
            schema,
            [.. source.Columns.UnionBy(parent.PersonalData ?? [], column => column.Column)],
            rows.Files
        );
    }

    private static IEnumerable<DatasetColumn> FindData(
        DatasetImportRequest request,
        IReadOnlyList<DatasetColumn> read
    ) =>
        read.Where(column =>
            request.AppendTo!.Schema.Any(stored => stored.Name == column.Name)
            || (column.Name != request.Splits.Column && column.Name != SplitPolicy.TransientKey)
        );

    private static IEnumerable<DatasetColumn> FindAdded(
        DatasetImportRequest request,
        IReadOnlyList<DatasetColumn> read
    ) =>
        FindData(request, read)
            .ExceptBy(request.AppendTo!.Schema.Select(stored => stored.Name), column =>
                column.Name
            );

    private static IReadOnlyList<DatasetColumn> Widen(
        DatasetImportRequest request,
        IReadOnlyList<DatasetColumn> read
    )
    {
        // The existing rows have no value in an added column, which a vector or an image cannot express.
        var added = FindAdded(request, read)
            .Where(column => ColumnText.IsScalar(column.Kind) || IsList(column))
            .Select(column => IsList(column) ? TensorColumns.Unmeasured(column) : column)
            .Select(column => column with { Nullable = true })
            .ToList();
        var columns = FindData(request, read)
            .Select(column => added.Find(each => each.Name == column.Name) ?? column);
        try
        {
            var parent = request.AppendTo!;
            return DatasetSchemas.Append(
                parent with
                {
                    Schema = [.. parent.Schema, .. added],
                },
                [.. columns]
            );
        }
        catch (InvalidInputException error)
        {
            throw new InvalidInputException(
                $"{error.Message} To change the dataset's columns, run a full sync (--full).",
                error
            );
        }

        static bool IsList(DatasetColumn column) =>
            column.Kind is ColumnKind.Vector or ColumnKind.Tensor;
    }

    // A row whose file or column gives it another split is another row.
    private static ulong Hash(RowHasher hasher, ColumnBatch[] columns, int row, byte[]? splits) =>
        hasher.Hash(columns, row) ^ (splits?[row] ?? 0);

    // A blocked version may have given a column a type that the dataset never got.
    private static bool CanRead(DatasetColumn stored, DatasetColumn wanted) =>
        stored.Name == wanted.Name
        && (
            stored.Kind == wanted.Kind
            || DatasetSchemas.Widens(stored, wanted)
            || (stored.Kind, wanted.Kind) is (ColumnKind.Vector, ColumnKind.Tensor)
        );

    private static bool AreGiven(SplitPolicy splits) =>
        splits is { Kind: SplitKind.Given, Time: null, Group: null };

    private ulong[] HashStored(IReadOnlyList<DatasetColumn> schema, SplitPolicy policy)
    {
        var hasher = new RowHasher(schema);
        var hashes = new ulong[Rows];
        var next = 0;
        foreach (var (path, range, stored) in stale)
        {
            var present = schema.Where(column => stored.Any(c => CanRead(c, column))).ToList();
            var ordinals = schema.Select(column => present.IndexOf(column)).ToList();
            foreach (var batch in ShardReader.Read(path, present, range.Skip, range.Rows))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var columns = schema
                    .Zip(ordinals, (column, i) =>
                        i < 0 ? ColumnBatch.OfMissing(column.Kind, batch.Rows) : batch.Columns[i]
                    )
                    .ToArray();
                var splits = AreGiven(policy) ? batch.Splits : null;
                for (var row = 0; row < batch.Rows; row++)
                    hashes[next++] = Hash(hasher, columns, row, splits);
            }
        }
        return hashes;
    }

    /// <summary>Returns the files that have other rows too.</summary>
    private List<DatasetSourceFile> Match(
        DatasetImportRequest request,
        ProtectedSource source,
        IReadOnlyList<DatasetColumn> schema,
        StaleRows rows
    )
    {
        var files = request.Files;
        var positions = files.Index().ToDictionary(file => file.Item.Name, file => file.Index);
        var known = files.Select(_ => new RowSetBuilder()).ToArray();
        var read = new long[files.Count];
        var names = source.Schema.Select(column => column.Name).ToList();
        var ordinals = schema.Select(column => names.IndexOf(column.Name)).ToArray();
        var hasher = new RowHasher([.. ordinals.Select(i => source.Schema[i])]);
        var splitter = AreGiven(request.Splits)
            ? new RowSplitter(request, source.Schema, schema, source.ProvidesTestSplit)
            : null;
        foreach (var batch in source.ReadBatches(cancellationToken))
        {
            var file = positions[batch.Origin!.Name];
            var columns = Array.ConvertAll(ordinals, i => batch.Columns[i]);
            var splits = splitter?.Split(batch, columns);
            for (var row = 0; row < batch.Rows; row++)
            {
                if (rows.TryTake(Hash(hasher, columns, row, splits), file))
                    known[file].Add(read[file] + row);
            }
            read[file] += batch.Rows;
        }

        // The order of unpivoted rows depends on the batches, so a file is either known entirely or imported entirely.
        var isUnpivoted = source.Form?.Unpivot is not null;
        foreach (ref var file in rows.Files.AsSpan())
        {
            if (isUnpivoted && file != RowMatch.Gone && known[file].Count < read[file])
                file = RowMatch.Gone;
        }
        return
        [
            .. files
                .Index()
                .Where(file => known[file.Index].Count < read[file.Index])
                .Select(file =>
                    isUnpivoted || known[file.Index].Count == 0
                        ? file.Item
                        : file.Item with
                        {
                            KnownRows = known[file.Index].ToSet(),
                        }
                ),
        ];
    }
}
