using System.IO.Hashing;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Splitting.Repeats;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Engines.Torch.Datasets.Copies;

/// <summary>Finds a table's <see cref="RowCopies"/>. It reads the rows in order, so the table may be on disk.</summary>
internal sealed class CopySearch(SplitTable table, ModelPlan model)
{
    /// <summary>More rows with the same inputs and different targets are observations of one case, which new rows will repeat.</summary>
    private const int MaxRelatives = 4;

    /// <summary>The values of one category per distinct row, from which the rows are the observations of entities.</summary>
    private static readonly Ramp HasEntities = new(0.1, 0.3);

    private readonly IReadOnlyList<InputSlice> _inputs = InputSlice.Of(model, table);

    public RowCopies? Run()
    {
        int[] rows = [.. Enumerable.Range(0, table.Rows)];
        var inputs = Array.ConvertAll(rows, HashInputs);
        var first = FindFirst(inputs);
        if (first.SequenceEqual(rows))
            return null;

        var hashes = Array.ConvertAll(rows, row => HashOf(ReadTargets(row).AsSpan(), inputs[row]));
        var sizes = new int[rows.Length];
        var hasConflict = new bool[rows.Length];
        foreach (var row in rows)
        {
            sizes[first[row]]++;
            hasConflict[first[row]] |= hashes[row] != hashes[first[row]];
        }

        ValueRole[] roles = [.. _inputs.Select(RoleOf)];
        var whole = Analyze(hashes, [.. roles, .. table.Targets.Select(RoleOf)], ReadCells);
        var byInputs = new Lazy<RepeatAnalysis>(() => Analyze(inputs, roles, ReadInputs));
        var entities = HasEntities.At((double)CountCategories() / sizes.Count(size => size > 0));

        // Rows with the same inputs get one verdict, so that no target is favored.
        var isJoined = Array.ConvertAll(rows, row => sizes[row] > 1 && IsOneRecord(row));
        var paired = whole.Multiplicity > 1 ? Pair(hashes, whole.Multiplicity) : rows;
        return new RowCopies(
            Array.ConvertAll(rows, row =>
                isJoined[first[row]] && !hasConflict[first[row]] ? first[row] : row
            ),
            Array.ConvertAll(rows, row => isJoined[first[row]] ? first[row] : paired[row])
        );

        bool IsOneRecord(int row)
        {
            if (!whole.IsCopied(hashes[row], row, ReadCells))
                return false;
            if (!hasConflict[row])
                return true;
            return sizes[row] <= MaxRelatives
                && OccurrenceHashes.Draw(inputs[row]) >= entities
                && byInputs.Value.IsCopied(inputs[row], row, ReadInputs);
        }
    }

    /// <summary>Returns the first row with each row's hash. A dictionary would take three times the memory, and longer to grow than to fill.</summary>
    private static int[] FindFirst(ulong[] hashes)
    {
        var slots = new int[Math.Min(Array.MaxLength, (2L * hashes.Length) + 1)];
        var first = new int[hashes.Length];
        for (var row = 0; row < hashes.Length; row++)
        {
            var slot = (int)Math.BigMul(hashes[row], (ulong)slots.Length, out _);
            while (slots[slot] != 0 && hashes[slots[slot] - 1] != hashes[row])
                slot = (slot + 1) % slots.Length;
            if (slots[slot] == 0)
                slots[slot] = row + 1;
            first[row] = slots[slot] - 1;
        }
        return first;
    }

    /// <summary>Divides equal rows into records, in a table that contains every record equally often.</summary>
    private static int[] Pair(ulong[] hashes, int multiplicity)
    {
        var earlier = new OccurrenceCounter(hashes.Length);
        return FindFirst(
            Array.ConvertAll(hashes, hash =>
                OccurrenceHashes.Of(hash, earlier.Add(hash) / multiplicity)
            )
        );
    }

    private static RepeatAnalysis Analyze(
        ulong[] hashes,
        ValueRole[] roles,
        Func<int, ulong[]> readCells
    ) => RepeatAnalysis.Of([(hashes, readCells)], roles);

    private static ValueRole RoleOf(InputSlice slice) =>
        slice.Input switch
        {
            { Transform: CategoryTransform or BinaryTransform } => ValueRole.Code,
            { Source.Kind: ColumnKind.Integer } => ValueRole.Code,
            { Transform: NumberTransform or DateTransform } => ValueRole.Measurement,
            _ => ValueRole.Content,
        };

    private static ValueRole RoleOf(TargetColumn target) =>
        target is TargetColumn.Number ? ValueRole.Measurement : ValueRole.Code;

    private static ulong HashOf<T>(ReadOnlySpan<T> values, ulong seed = 0)
        where T : struct =>
        XxHash3.HashToUInt64(MemoryMarshal.AsBytes(values), unchecked((long)seed));

    private static ulong HashCell(InputSlice slice, int row) =>
        slice.Column switch
        {
            FeatureColumn.Dense dense => HashOf<float>(
                dense.Values[row].Slice(slice.Offset, slice.Width)
            ),
            FeatureColumn.Sparse sparse => HashOf<SparseEntry>(
                Array.FindAll(sparse.Values[row].ToArray(), entry =>
                    entry.Place >= slice.Offset && entry.Place < slice.Offset + slice.Width
                )
            ),
            var column => HashOf(column.BytesOf(row)),
        };

    private int CountCategories() =>
        _inputs.Max(slice => (slice.Input.Transform as CategoryTransform)?.Values.Count) ?? 0;

    private ulong HashInputs(int row)
    {
        var hash = 0UL;
        for (var i = 0; i < table.Features.Count; i++)
            hash = HashOf(table.Features[i].BytesOf(row), hash);
        return hash;
    }

    private ulong[] ReadInputs(int row) => [.. _inputs.Select(slice => HashCell(slice, row))];

    private ulong[] ReadTargets(int row) =>
        [.. table.Targets.Select(target => HashOf([target.Read(row)]))];

    private ulong[] ReadCells(int row) => [.. ReadInputs(row), .. ReadTargets(row)];
}
