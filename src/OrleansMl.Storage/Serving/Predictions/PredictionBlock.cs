using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Storage.Blocks;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>
/// A block of predictions and their outcomes, as one transaction has read it. Only the rows that were selected stay decoded, because
/// scattered outcomes need one row each of many blocks.
/// </summary>
/// <param name="body">Null if the inputs were not read.</param>
internal sealed class PredictionBlock(long first, byte[] head, byte[] outcomes, byte[]? body)
{
    /// <summary>A scattered outcome reads the head of its block, and writes all its outcomes.</summary>
    public const int MaxRows = 64;

    /// <summary>The most milliseconds between a block's rows. It bounds how far before a period a scan must begin.</summary>
    public const long MaxSpan = 2_000;

    private const int MaxInputCharacters = 256 << 10;

    private PredictionRecord?[]? _selected;
    private ServedRow[]? _served;

    public long First => first;

    public bool IsChanged =>
        _selected is not null
        && Array.Exists(_selected, row => row is { IsChanged: true } or { IsDeleted: true });

    private BlockReader Values => field ??= PredictionFormat.OpenHead(head);

    /// <summary>Divides new rows into those of blocks, in the order of their times.</summary>
    public static IEnumerable<List<PredictionRecord>> Divide(IEnumerable<PredictionRecord> rows)
    {
        List<PredictionRecord> block = [];
        var characters = 0;
        foreach (var row in rows.OrderBy(row => row.Request.At))
        {
            if (
                block is [var oldest, ..]
                && (
                    block.Count == MaxRows
                    || characters > MaxInputCharacters
                    || row.Request.At - oldest.Request.At > MaxSpan
                )
            )
            {
                yield return block;
                block = [];
                characters = 0;
            }

            block.Add(row);
            characters += row.Served.Inputs?.Length ?? 0;
        }

        if (block.Count > 0)
            yield return block;
    }

    /// <summary>Returns the rows that meet a condition. A row that was returned before is the same object again.</summary>
    public List<PredictionRecord> Select(Func<PredictionRecord, bool> condition)
    {
        var rows = _selected is not null && !_selected.Contains(null) ? _selected : Decode();
        _selected ??= new PredictionRecord?[rows.Length];
        List<PredictionRecord> found = [];
        for (var i = 0; i < rows.Length; i++)
        {
            var row = _selected[i] ?? rows[i]!;
            if (!condition(row))
                continue;

            _selected[i] = row;
            found.Add(row);
        }

        return found;
    }

    public PredictedValue ReadValue(long offset)
    {
        Values.BaseStream.Position = offset;
        return ValueFormat.Read(Values);
    }

    public ServedRow ReadServed(int index) =>
        (
            _served ??= PredictionFormat.ReadBody(
                body
                    ?? throw new InvalidOperationException(
                        "The block was read without its inputs."
                    ),
                _selected!.Length
            )
        )[index];

    private PredictionRecord?[] Decode()
    {
        using var reader = PredictionFormat.OpenHead(head);
        return PredictionFormat.ReadHead(reader, OutcomeFormat.Read(outcomes), this);
    }
}
