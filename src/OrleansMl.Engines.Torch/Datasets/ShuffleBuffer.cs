using System.Numerics;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Schedules;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>
/// Draws the batches of an epoch from a table on disk. The buffer is filled with short blocks of consecutive rows that are spread evenly
/// over the whole table, so each fill is representative even if the table is sorted by its label or by time. A batch is a pure function
/// of the seed and the step, so a resumed run needs only its step.
/// </summary>
internal sealed class ShuffleBuffer
{
    private const int BlocksPerFill = 512;

    /// <summary>Multiples of the golden ratio cover a circle more evenly than those of any other number.</summary>
    private const double GoldenRatio = 0.618_033_988_749_895;

    private readonly (IRowStore From, IRowStore To)[] _stores;
    private readonly SpillDirectory _spill;
    private readonly int[]? _rows;
    private readonly TrainingLength _length;
    private readonly long _seed;
    private readonly int[] _order;
    private readonly long _fills;
    private readonly int _blockRows;
    private readonly long _blocks;
    private readonly long _stride;
    private long _loaded = -1;

    /// <summary>Allocates the buffer.</summary>
    /// <param name="table">The training rows, on disk.</param>
    /// <param name="rows">The rows of an epoch, some of them several times; null: each once.</param>
    /// <param name="model">The model whose table it is.</param>
    /// <param name="length">The steps of the training.</param>
    /// <param name="seed">The run's seed.</param>
    public ShuffleBuffer(
        SplitTable table,
        int[]? rows,
        ModelPlan model,
        TrainingLength length,
        long seed
    )
    {
        _spill = table.Spill!;
        _rows = rows;
        _length = length;
        _seed = seed;
        var rowBytes = sizeof(int) + table.Stores.Sum(store => (long)store.RowBytes);
        var batches = Math.Clamp(
            _spill.Budget.BufferBytes / rowBytes / length.BatchSize,
            1,
            length.StepsPerEpoch
        );
        _fills = (length.StepsPerEpoch + batches - 1) / batches;
        _order = new int[Math.Min(length.Rows, batches * length.BatchSize)];
        Table = TableLoader
            .Allocate(model, table.Split, _order.Length, decoded: table.Decoded)
            .WithProbabilities(table.ProbabilityWidths);
        _stores = [.. table.Stores.Zip(Table.Stores)];

        _blockRows = Math.Max(1, _order.Length / BlocksPerFill);
        _blocks = length.Rows / _blockRows;
        // A stride without a common divisor visits every block exactly once.
        _stride = (long)Math.Ceiling(_blocks * GoldenRatio);
        while (BigInteger.GreatestCommonDivisor(_stride, _blocks) != 1)
            _stride++;
    }

    /// <summary>The rows in the buffer.</summary>
    public SplitTable Table { get; }

    /// <summary>Returns a step's rows in <see cref="Table"/>, after refilling it if necessary.</summary>
    public ReadOnlySpan<int> RowsOf(long step)
    {
        _spill.Heartbeat();
        var (epoch, inEpoch) = Math.DivRem(step, _length.StepsPerEpoch);
        var fill = (((inEpoch + 1) * _fills) - 1) / _length.StepsPerEpoch;
        var first = StartOf(fill);
        if (_loaded != (epoch * _fills) + fill)
        {
            var rows = (int)(StartOf(fill + 1) - first);
            Load(epoch, first, rows);
            _loaded = (epoch * _fills) + fill;
            EpochOrder.Write(_seed, checked((int)_loaded + 1), _order.AsSpan(0, rows));
        }

        var (start, count) = _length.RowsOf(step);
        return _order.AsSpan((int)(start - first), count);
    }

    /// <summary>Returns a fill's first position in the epoch. Fills differ by at most one batch, so that the last is representative too.</summary>
    private long StartOf(long fill) =>
        Math.Min(_length.Rows, fill * _length.StepsPerEpoch / _fills * _length.BatchSize);

    private void Load(long epoch, long first, int count)
    {
        var shift = SplitMix64.For(_seed, RandomPurpose.Blocks, epoch).NextBelow(_length.Rows);
        for (var filled = 0; filled < count; )
        {
            var (block, inBlock) = Math.DivRem(first + filled, _blockRows);
            var source = block < _blocks ? block * _stride % _blocks : block;
            var start = (int)(((source * _blockRows) + inBlock + shift) % _length.Rows);
            var max = Math.Min(_blockRows - inBlock, _length.Rows - start);
            var (row, run) = RunAt(start, (int)Math.Min(max, count - filled));

            foreach (var (from, to) in _stores)
                from.CopyTo(row, run, to, filled);
            filled += run;
        }
    }

    /// <summary>Returns the rows that follow each other in the table from a place in the epoch's rows on.</summary>
    private (int Row, int Count) RunAt(int start, int max)
    {
        if (_rows is null)
            return (start, max);

        var count = 1;
        while (count < max && _rows[start + count] == _rows[start] + count)
            count++;
        return (_rows[start], count);
    }
}
