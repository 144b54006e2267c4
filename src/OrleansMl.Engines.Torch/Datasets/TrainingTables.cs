using OrleansMl.Contracts.Serving;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>The rows of a training, by split.</summary>
/// <param name="Train">Rows to learn from; never empty.</param>
/// <param name="Validation">Rows that early stopping looks at; may be empty.</param>
/// <param name="Test">Rows that nothing looks at until the end; may be empty.</param>
/// <param name="RawInputs">The model's inputs as they were imported, for the first rows of <paramref name="RawSplit"/>.</param>
/// <param name="RawSplit">Whose they are.</param>
internal sealed record TrainingTables(
    SplitTable Train,
    SplitTable Validation,
    SplitTable Test,
    IReadOnlyList<InferenceTensor> RawInputs,
    SplitTable RawSplit
)
{
    /// <summary>Training rows of before the start of a training that goes on: those that it learns again, or looks at.</summary>
    public SplitTable? Earlier { get; init; }

    /// <summary>The training rows of an epoch, some of them several times; null: each once.</summary>
    public int[]? Order { get; init; }

    /// <summary>For each output, the classes in the training rows of all slots; set only if a distributed run trains on new rows.</summary>
    public IReadOnlyList<long[]?>? ClassesOfAllSlots { get; init; }

    /// <summary>The training rows that are scored if not all of them can be; see <see cref="ScoredTrain"/>.</summary>
    public SplitTable? TrainSample { get; init; }

    /// <summary>All validation rows if <see cref="Validation"/> may be a sample; otherwise null.</summary>
    public SplitTable? AllValidation { get; init; }

    /// <summary>The training rows that are scored.</summary>
    public SplitTable ScoredTrain => TrainSample ?? Train;

    /// <summary>The rows that judge the model: those of the test, else of the validation; null: there are none.</summary>
    public SplitTable? Judge =>
        Test.Rows > 0 ? Test
        : Validation.Rows > 0 ? Validation
        : null;

    /// <summary>The rows to score, of each split that has any.</summary>
    public IEnumerable<SplitTable> Filled =>
        new[] { ScoredTrain, Validation, Test }.Where(table => table.Rows > 0);
}
