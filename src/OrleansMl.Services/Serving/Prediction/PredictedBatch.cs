using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Services.Serving.Prediction;

/// <summary>Rows with a model's answers.</summary>
/// <param name="Rows">Those that have one, by their number in the batch.</param>
/// <param name="Outputs">Their answers; none without rows.</param>
/// <param name="Refused">Why the others have none.</param>
/// <param name="Unseen">Categories that training never saw, in rows that were answered.</param>
public sealed record PredictedBatch(
    int[] Rows,
    IReadOnlyList<InferenceTensor> Outputs,
    IReadOnlyList<CellNote> Refused,
    IReadOnlyList<CellNote> Unseen
)
{
    /// <summary>Missing cells that were imputed, in rows that were scored.</summary>
    public IReadOnlyList<CellNote> Imputed { get; init; } = [];

    /// <summary>Asks the model. Where it refuses a call for a value that only it knows to be wrong, the rows are parted until the bad ones are found.</summary>
    /// <param name="rows">The rows.</param>
    /// <param name="call">Runs the model.</param>
    /// <param name="hasScored">Whether the model has scored other rows of the same table, which shows that it fits the table.</param>
    /// <exception cref="InvalidInputException">The model rejects every row, and has not scored any before.</exception>
    public static async Task<PredictedBatch> AskAsync(
        InputRows rows,
        Func<IReadOnlyList<InferenceTensor>, Task<IReadOnlyList<InferenceTensor>>> call,
        bool hasScored = false
    )
    {
        ArgumentNullException.ThrowIfNull(rows);
        ArgumentNullException.ThrowIfNull(call);
        if (rows.Rows.Length == 0)
            return new PredictedBatch([], [], rows.Refused, []);
        InvalidInputException refusal;
        try
        {
            return new PredictedBatch(
                rows.Rows,
                await call(rows.Tensors),
                rows.Refused,
                rows.Unseen
            )
            {
                Imputed = rows.Imputed,
            };
        }
        catch (InvalidInputException error) when (hasScored || rows.Rows.Length > 1)
        {
            refusal = error;
        }
        var bad = new Dictionary<int, string>();
        await FindAsync(rows.Tensors, 0, rows.Rows.Length, call, bad);
        if (bad.Count == rows.Rows.Length && !hasScored)
            throw refusal;
        int[] good = [.. Enumerable.Range(0, rows.Rows.Length).Where(i => !bad.ContainsKey(i))];
        var answered = good.Select(i => rows.Rows[i]).ToHashSet();
        return new PredictedBatch(
            [.. good.Select(i => rows.Rows[i])],
            good.Length == 0 ? [] : await call(Take(rows.Tensors, good)),
            [.. rows.Refused, .. bad.Select(b => new CellNote(rows.Rows[b.Key], "", b.Value))],
            [.. rows.Unseen.Where(note => answered.Contains(note.Row))]
        )
        {
            Imputed = [.. rows.Imputed.Where(note => answered.Contains(note.Row))],
        };
    }

    private static async Task FindAsync(
        IReadOnlyList<InferenceTensor> tensors,
        int from,
        int to,
        Func<IReadOnlyList<InferenceTensor>, Task<IReadOnlyList<InferenceTensor>>> call,
        Dictionary<int, string> bad
    )
    {
        var middle = (from + to) / 2;
        foreach (var (first, end) in new[] { (from, middle), (middle, to) })
        {
            if (first == end)
                continue;
            try
            {
                await call(Take(tensors, [.. Enumerable.Range(first, end - first)]));
            }
            catch (InvalidInputException error)
            {
                if (end - first == 1)
                    bad[first] = error.Message.TrimEnd('.');
                else
                    await FindAsync(tensors, first, end, call, bad);
            }
        }
    }

    private static IReadOnlyList<InferenceTensor> Take(
        IReadOnlyList<InferenceTensor> tensors,
        int[] positions
    ) => [.. tensors.Select(tensor => TensorRows.Take(tensor, positions))];
}
