using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Prediction;

/// <summary>The predictions for a batch of rows.</summary>
/// <param name="Rows">The batch indexes of the scored rows.</param>
/// <param name="Outputs">The outputs for the scored rows; empty if there are none.</param>
/// <param name="Refused">The reasons the other rows were rejected.</param>
/// <param name="Unseen">Categories in scored rows that were not seen in training.</param>
public sealed record PredictedBatch(
    int[] Rows,
    IReadOnlyList<InferenceTensor> Outputs,
    IReadOnlyList<CellNote> Refused,
    IReadOnlyList<CellNote> Unseen
)
{
    /// <summary>Missing cells that were imputed, in rows that were scored.</summary>
    public IReadOnlyList<CellNote> Imputed { get; init; } = [];

    /// <summary>The ID for reporting the outcomes of the scored rows, each with its position among them; null if there is none.</summary>
    public PredictionId? PredictionId { get; init; }

    /// <summary>Scores rows. If the model rejects a value that only it can validate, splits the batch until the bad rows are isolated.</summary>
    /// <param name="call">Runs the model.</param>
    /// <param name="probe">Runs the model unobserved, because the rows that pass are predicted again.</param>
    /// <param name="hasScored">Whether the model has scored other rows of the same table, which shows that it fits the table.</param>
    /// <exception cref="InvalidInputException">The model rejects every row, and has not scored any before.</exception>
    public static async Task<PredictedBatch> ScoreAsync(
        InputRows rows,
        Func<IReadOnlyList<InferenceTensor>, Task<IReadOnlyList<InferenceTensor>>> call,
        Func<IReadOnlyList<InferenceTensor>, Task<IReadOnlyList<InferenceTensor>>> probe,
        bool hasScored = false
    )
    {
        ArgumentNullException.ThrowIfNull(rows);
        ArgumentNullException.ThrowIfNull(call);
        if (rows.Rows.Length == 0)
            return new PredictedBatch([], [], rows.Refused, []);
        InvalidInputException rejection;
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
            rejection = error;
        }
        var bad = new Dictionary<int, string>();
        await FindAsync(rows.Tensors, 0, rows.Rows.Length, probe, bad);
        if (bad.Count == rows.Rows.Length && !hasScored)
            throw rejection;
        int[] good = [.. Enumerable.Range(0, rows.Rows.Length).Where(i => !bad.ContainsKey(i))];
        var scoredRows = good.Select(i => rows.Rows[i]).ToHashSet();
        return new PredictedBatch(
            [.. good.Select(i => rows.Rows[i])],
            good.Length == 0 ? [] : await call(Take(rows.Tensors, good)),
            [.. rows.Refused, .. bad.Select(b => new CellNote(rows.Rows[b.Key], "", b.Value))],
            [.. rows.Unseen.Where(note => scoredRows.Contains(note.Row))]
        )
        {
            Imputed = [.. rows.Imputed.Where(note => scoredRows.Contains(note.Row))],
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
