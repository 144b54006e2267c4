using OrleansMl.Contracts.Serving;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>The rows of a training, by split.</summary>
/// <param name="Train">The training rows; never empty.</param>
/// <param name="Validation">The rows used for early stopping; may be empty.</param>
/// <param name="Test">The rows reserved for the final evaluation; may be empty.</param>
/// <param name="RawInputs">The model's inputs as they were imported, for the first rows of <paramref name="RawSplit"/>.</param>
/// <param name="RawSplit">The split that the raw inputs come from.</param>
internal sealed record TrainingTables(
    SplitTable Train,
    SplitTable Validation,
    SplitTable Test,
    IReadOnlyList<InferenceTensor> RawInputs,
    SplitTable RawSplit
)
{
    /// <summary>When fine-tuning, the training rows that predate the base version and are replayed or inspected.</summary>
    public SplitTable? Earlier { get; init; }

    /// <summary>An epoch's training rows, possibly with repeats; null to use each row once.</summary>
    public int[]? Order { get; init; }

    /// <summary>For each output, the classes in the training rows of all slots; set only if a distributed run trains on new rows.</summary>
    public IReadOnlyList<long[]?>? ClassesOfAllSlots { get; init; }

    /// <summary>The training rows that are scored if not all of them can be; see <see cref="ScoredTrain"/>.</summary>
    public SplitTable? TrainSample { get; init; }

    /// <summary>All validation rows if <see cref="Validation"/> may be a sample; otherwise null.</summary>
    public SplitTable? AllValidation { get; init; }

    /// <summary>All test rows if <see cref="Test"/> may be a sample; otherwise null.</summary>
    public SplitTable? AllTest { get; init; }

    /// <summary>Evenly spaced test rows: the index of each among all test rows, and its position in the dataset.</summary>
    public IReadOnlyList<(int Index, long Position)> TestPositions { get; init; } = [];

    /// <summary>What loading did to the rows.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The training rows that are scored.</summary>
    public SplitTable ScoredTrain => TrainSample ?? Train;

    /// <summary>The evaluation rows: the test split, else the validation split; null if both are empty.</summary>
    public SplitTable? Judge =>
        Test.Rows > 0 ? Test
        : Validation.Rows > 0 ? Validation
        : null;

    /// <summary>The rows to score, of each split that has any.</summary>
    public IEnumerable<SplitTable> Filled =>
        new[] { ScoredTrain, Validation, Test }.Where(table => table.Rows > 0);

    /// <summary>Returns the rows of a cross-validation.</summary>
    public SplitTable TrainAndValidation() =>
        (AllValidation ?? Validation) is { Rows: > 0 } validation
            ? Train.Concat(validation)
            : Train;
}
