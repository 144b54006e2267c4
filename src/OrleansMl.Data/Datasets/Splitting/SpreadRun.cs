using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting.Repeats;

namespace OrleansMl.Data.Datasets.Splitting;

/// <summary>The blocking part of <see cref="RepeatSpreader"/>: decides the split of each added row.</summary>
/// <param name="import">The added rows, split by their hashes or keys alone.</param>
/// <param name="added">The counts of the added rows, to which those of the history are added.</param>
internal sealed class SpreadRun(
    DatasetImportResult import,
    DatasetManifest? parent,
    RowHistory history,
    CountedRows added,
    Func<DatasetShard, string> pathOf,
    CancellationToken cancellationToken
)
{
    /// <summary>One neighbor in a column of up to 50 classes is enough, since that column may be the label.</summary>
    private const double MinExpectedRepeats = 0.02;

    /// <summary>Fewer rows say too little about a larger dataset, so its earlier verdict applies.</summary>
    private const int MinRowsToJudge = 1_024;

    /// <summary>Fewer copies with IDs of their own stay where they are, because training loses little by dropping them.</summary>
    private const double MinCopiesWithIds = 0.1;

    private const int MinLengthOfFreeText = 25;

    /// <summary>How often a row is expected among the rows that were not compared with it.</summary>
    private static readonly Ramp UnseenRepeats = new(0.05, 0.3);

    private readonly DatasetColumn[] _columns = added.Select(import.Schema);
    private readonly OccurrenceCounter _counts = added.Counts;
    private readonly RowHasher _hasher = new(added.Select(import.Schema));
    private readonly SplitAssigner _assigner = new(import.Splits);
    private readonly OccurrenceCounter _earlier = new();
    private RepeatAnalysis? _analysis;
    private double _unseenFraction;
    private long _position;

    /// <summary>Returns whether any row may change its split. If that is decided without an analysis, all rows are spread.</summary>
    public bool Analyze()
    {
        var hasFewRows = history.UnreadRows > 0 && history.Rows + _counts.Rows < MinRowsToJudge;
        if (hasFewRows && parent is { Splits.SpreadsRepeats: true })
            return true;

        var distinctAdded = _counts.DistinctRows;

        foreach (var batch in history.Read(_columns, pathOf))
        {
            foreach (var hash in Hash(batch))
            {
                _counts.Add(hash);
                _earlier.Add(hash);
            }
        }

        // A batch that is sent again matches as a whole. One match among a few old rows implies many among the unread ones.
        var matches = distinctAdded + _earlier.DistinctRows - _counts.DistinctRows;
        if (hasFewRows && matches == 1 && history.UnreadRows > history.Rows)
            return true;

        var minCopies = added.IgnoresIds ? MinCopiesWithIds * _counts.Rows : 1;
        if (_counts.Rows - _counts.DistinctRows < minCopies)
            return false;

        _analysis = AnalyzeRows();
        var growth = 1 + ((double)history.UnreadRows / _counts.Rows);
        _unseenFraction = UnseenRepeats.At(_analysis.RepeatsOfRareRow * growth);
        return !added.IgnoresIds || import.Shards.SelectMany(Read).Sum(CountCopies) >= minCopies;
    }

    /// <summary>Returns the splits of an added shard's rows; null if none changes. The shards must be passed in order.</summary>
    public byte[]? Assign(DatasetShard shard)
    {
        var splits = new byte[shard.Rows];
        var next = 0;
        var isChanged = false;
        foreach (var batch in Read(shard))
        {
            var readCells = CellsOf(batch);
            foreach (var (row, hash) in Hash(batch).Index())
            {
                splits[next] = KeepsKey(hash, row, readCells)
                    ? batch.Splits[row]
                    : _assigner.Assign(HashOccurrence(hash, row, readCells), "");
                isChanged |= splits[next] != batch.Splits[row];
                next++;
            }
        }
        return isChanged ? splits : null;
    }

    private double CountCopies(DatasetBatch batch)
    {
        var readCells = CellsOf(batch);
        return Hash(batch)
            .Where((hash, row) => !KeepsKey(hash, row, readCells))
            .Sum(hash => 1 - (1.0 / _counts.CountOf(hash)));
    }

    // An ID or key that the user did not choose must not separate the copies of a record that was saved twice.
    private bool KeepsKey(ulong hash, int row, Func<int, ulong[]> readCells)
    {
        if (import.Splits.Key is null && !added.IgnoresIds)
            return false;
        if (_analysis is not { } analysis || _counts.CountOf(hash) == 1)
            return true;
        return analysis.Multiplicity == 1 && IsChance(analysis, hash, row, readCells);
    }

    private static bool IsChance(
        RepeatAnalysis analysis,
        ulong hash,
        int row,
        Func<int, ulong[]> readCells
    ) =>
        analysis.ExpectedRepeats(hash) >= MinExpectedRepeats
        || OccurrenceHashes.Draw(hash) < analysis.ChanceOf(hash, row, readCells);

    private ulong HashOccurrence(ulong hash, int row, Func<int, ulong[]> readCells)
    {
        _position++;
        if (_analysis is not { } analysis)
            return ByPosition();

        var earlier = _earlier.Add(hash);
        var isKnown = history.UnreadRows == 0 && _earlier.IsExact;

        // A second copy of the whole table repeats the occurrences of the first.
        var occurrence = _counts.IsExact
            ? earlier % Math.Max(1, _counts.CountOf(hash) / analysis.Multiplicity)
            : earlier / analysis.Multiplicity;
        if (occurrence == 0 && (isKnown || OccurrenceHashes.Draw(hash) >= _unseenFraction))
            return hash;

        if (!IsChance(analysis, hash, row, readCells))
            return hash;
        return isKnown ? OccurrenceHashes.Of(hash, occurrence) : ByPosition();

        ulong ByPosition() => OccurrenceHashes.Of(hash, parent?.Id.Version ?? 0, _position);
    }

    private RepeatAnalysis AnalyzeRows()
    {
        var sample = new DistinctRows(_counts, _columns.Length);
        var excessLengths = new long[_columns.Length];
        foreach (var batch in history.Read(_columns, pathOf).Concat(import.Shards.SelectMany(Read)))
        {
            sample.Add(Hash(batch), CellsOf(batch));
            foreach (var (column, values) in batch.Columns.Index())
                excessLengths[column] += values.Texts?.Sum(text =>
                    (long?)text?.Length - MinLengthOfFreeText
                ) ?? 0;
        }
        return new RepeatAnalysis(sample, [.. _columns.Zip(excessLengths, RoleOf)]);
    }

    private static ValueRole RoleOf(DatasetColumn column, long excessLength) =>
        column.Kind switch
        {
            ColumnKind.Text when excessLength >= 0 => ValueRole.Content,
            ColumnKind.Vector or ColumnKind.Tensor => ValueRole.Content,
            ColumnKind.Number or ColumnKind.Date => ValueRole.Measurement,
            _ => ValueRole.Code,
        };

    private IEnumerable<DatasetBatch> Read(DatasetShard shard) =>
        ShardReader.Read(pathOf(shard), _columns, 0, long.MaxValue);

    private Func<int, ulong[]> CellsOf(DatasetBatch batch) =>
        row => _hasher.HashCells(batch.Columns, row);

    private ulong[] Hash(DatasetBatch batch)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ColumnBatch[] columns = [.. batch.Columns];
        var hashes = new ulong[batch.Rows];
        for (var row = 0; row < hashes.Length; row++)
            hashes[row] = _hasher.Hash(columns, row);
        return hashes;
    }
}
