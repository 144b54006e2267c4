using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>The columns that are loaded as <see cref="SplitTable.Times"/> and <see cref="SplitTable.Groups"/>.</summary>
internal sealed record KeyColumns(string? Time, string? Group)
{
    /// <summary>The time column, then the group column, as far as there are any.</summary>
    public IEnumerable<string> Names => new[] { Time, Group }.OfType<string>();

    /// <summary>Returns the columns of the cross-validation, else those of the dataset, else the time by which trees choose their size.</summary>
    public static KeyColumns Of(TrainingPlan plan, DatasetManifest dataset) =>
        new(
            plan.CrossValidation?.Time ?? dataset.Splits.Time ?? plan.SizingTime,
            plan.Model.Heads[0].Task?.GroupColumn()
                ?? plan.CrossValidation?.Group
                ?? dataset.Splits.Group
        );
}
