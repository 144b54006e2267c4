using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Engines.Torch.Datasets.Copies;

/// <summary>
/// The rows of a table that repeat a record, as the model sees them. Rows that are equal by chance are not among them: new rows will
/// coincide with training rows just as often, so validation must too.
/// </summary>
/// <param name="Originals">For each row, the row that it is a copy of, or itself.</param>
/// <param name="Relatives">The same, but also for rows that only must share a fold, such as one image with two labels.</param>
internal sealed record RowCopies(int[] Originals, int[] Relatives)
{
    /// <summary>Returns null if no two rows have the same inputs.</summary>
    public static RowCopies? Find(SplitTable table, ModelPlan model) =>
        table.Targets.Count == 0 ? null : new CopySearch(table, model).Run();
}
