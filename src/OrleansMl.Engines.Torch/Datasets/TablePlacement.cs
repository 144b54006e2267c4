using OrleansMl.Contracts;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Decides whether a training holds its rows in memory or streams them from disk, and reports the consequences.</summary>
internal sealed class TablePlacement(
    TrainingJob job,
    TrainingPlan plan,
    MemoryBudget budget,
    ITrainingObserver observer
) : IDisposable
{
    /// <summary>What a training in memory needs per row for the duplicate search, the epoch's order and the metrics.</summary>
    private const int WorkingBytesPerRow = 64;

    /// <summary>What LightGBM holds per row, in addition to a byte per feature.</summary>
    private const int TreeBytesPerRow = 64;

    /// <summary>What the folds of a sample use, as a multiple of its size. The libraries do not return all of it before the final fit.</summary>
    private const int SampleCopies = 8;

    /// <summary>What the order of new and replayed rows needs per row.</summary>
    private const int ReplayBytesPerRow = 24;

    /// <summary>Scoring all training rows with a pretrained encoder would cost a third of an epoch.</summary>
    private const int EncodedTrainRows = 2_048;

    private readonly WorkerPulse _pulse = new(budget, observer);
    private readonly List<string> _notes = [];
    private bool _isDecided;
    private long _foldBytes;
    private DecodedImages? _decoded;

    /// <summary>Where the rows are stored; null if they are in memory, or before <see cref="Decide"/>.</summary>
    public SpillDirectory? Spill { get; private set; }

    /// <summary>Sentences for the user.</summary>
    public IEnumerable<string> Notes => _notes.Distinct();

    private IEnumerable<ModelPlan> Models => plan.GetModels().Select(member => member.Plan.Model);

    /// <summary>Accounts for the sample of a cross-validation, which is always in memory.</summary>
    /// <exception cref="InvalidInputException">The sample does not fit.</exception>
    public void HoldSample(long rows, int probabilities)
    {
        _foldBytes = SampleCopies * rows * Models.Max(RowBytes);
        var bytes = BytesOf(rows, probabilities);
        if (bytes > budget.TableBytes)
            throw new InvalidInputException(
                $"The sample of {rows:N0} rows takes {ByteSize.Format(bytes)}, but must fit in {100 * budget.DatasetShare:0.#}% of {budget}. Lower 'cross_validation.max_rows', or raise the memory limit."
            );
    }

    /// <summary>Decides once for all members of an ensemble. Returns null if the rows fit in memory.</summary>
    /// <param name="rows">The rows of all splits that this worker loads.</param>
    /// <param name="probabilities">The number of label probabilities in a row.</param>
    /// <exception cref="InvalidInputException">The rows do not fit, and this training cannot stream them.</exception>
    public SpillDirectory? Decide(long rows, int probabilities = 0)
    {
        if (_isDecided)
            return Spill;
        _isDecided = true;

        var bytes = BytesOf(rows, probabilities);
        var size = $"The {rows:N0} rows of {job.Dataset.Id} take {ByteSize.Format(bytes)}";
        var isTooLarge = rows * Models.Max(RowBytes) > budget.TableBytes;
        var isTight =
            bytes + (rows * (WorkingBytesPerRow + FittingBytesPerRow() + BinnedBytesPerRow()))
            > budget.AvailableBytes - _foldBytes;
        if (!isTooLarge && (!isTight || plan.FoldsHoldAllRows))
        {
            // For a table far below the limit, this would be noise in every run.
            if (bytes > budget.TableBytes / 4)
                _notes.Add($"{size} and were held in memory, because they fit within {budget}.");
            return null;
        }

        if (plan.FoldsHoldAllRows)
            throw new InvalidInputException(
                !job.IsTrial
                    ? $"{size}, which is too large for cross-validation: its rows must fit in {100 * budget.DatasetShare:0.#}% of {budget}. Set 'cross_validation.max_rows' to form the folds from a sample, or raise the memory limit."
                    : $"The {rows:N0} rows of a trial take {ByteSize.Format(bytes)}, but must fit in {100 * budget.DatasetShare:0.#}% of {budget}. Set the search's 'sample_rows' to fewer rows, or raise the memory limit."
            );
        if (plan.Continuation?.Replay > 0 && rows * ReplayBytesPerRow > budget.AvailableBytes)
            throw new InvalidInputException(
                $"The 'replay' setting needs an in-memory index of all {rows:N0} rows. The index takes {ByteSize.Format(rows * ReplayBytesPerRow)}, which does not fit within {budget}. Raise the memory limit, or train on all rows. To train on all rows, remove 'rows: new', 'replay' and any 'consolidation' setting from the configuration."
            );

        _notes.Add($"{size}, too much for {budget}. The rows were therefore streamed from disk.");
        _notes.Add(
            "Because the data was streamed, duplicates of held-out rows were not removed from the training split. The leakage checks still look for such duplicates in a sample."
        );
        Spill = new SpillDirectory(job.ScratchDirectory, budget, _pulse);
        return Spill;
    }

    /// <summary>Returns the tables with samples to score in place of the splits that have too many rows.</summary>
    public TrainingTables SampleForScoring(TrainingTables tables)
    {
        // A named task may rank rows against each other, which a sample would make easier.
        var trainSample =
            plan.Model.RunsEncoders()
            && plan is { FoldsHoldAllRows: false, Model.Graph: null or { Objective: null } }
            && tables.Train.Rows > EncodedTrainRows
                ? Sample(tables.Train, EncodedTrainRows, "to save time")
                : null;
        if (Spill is null)
            return tables with { TrainSample = trainSample };

        var sampled = tables with
        {
            TrainSample = trainSample ?? Sample(tables.Train),
            Validation = Sample(tables.Validation),
            AllValidation = tables.Validation,
            Test = Sample(tables.Test),
            AllTest = tables.Test,
        };
        Spill.Release();
        return sampled;
    }

    /// <inheritdoc cref="WorkerPulse.Beat"/>
    public void Heartbeat() => _pulse.Beat();

    /// <summary>Returns the file for decoded images, which all tables of the training share.</summary>
    public DecodedImages OpenDecodedImages() =>
        _decoded ??= new DecodedImages(Path.Combine(job.ScratchDirectory, "images.bin"));

    public void Dispose()
    {
        _decoded?.Dispose();
        Spill?.Dispose();
    }

    private long BytesOf(long rows, int probabilities) =>
        rows * Models.Sum(model => RowBytes(model) + (sizeof(float) * probabilities));

    private SplitTable Sample(SplitTable table) =>
        Sample(table, budget.ScoredRows(plan.Model), "to stay within the memory limit");

    private SplitTable Sample(SplitTable table, int count, string reason)
    {
        if (table.Rows <= count)
            return table;

        _notes.Add(
            $"The {table.Split} scores come from a random sample of {count:N0} of the {table.Rows:N0} {table.Split} rows, {reason}."
        );
        return table.Sample(count);
    }

    /// <summary>Returns the memory for a solver's two variables per class, or for the copy of a row that target encoding needs.</summary>
    private long FittingBytesPerRow() =>
        plan.GetModels()[0].Plan.Family.Traits.IsSolved
            ? 2L * sizeof(double) * plan.Model.Heads.Sum(head => head.Classes.Count)
        : plan.Model.Inputs.Any(input =>
            input.Transform is CategoryTransform { MeansPerValue: > 0 }
        )
            ? RowBytes(plan.Model)
        : 0;

    private long BinnedBytesPerRow() =>
        Models.Max(model =>
            model.Trees is null ? 0 : TreeBytesPerRow + model.Inputs.Sum(input => input.Width)
        );

    private static long RowBytes(ModelPlan model) =>
        model.Inputs.Sum(input =>
            input.RowTransform() switch
            {
                ImageTransform { Resize: not null } => sizeof(long),
                ImageTransform image => (long)image.Height * image.Width * image.Channels,
                CategoryTransform category => sizeof(int)
                    + (sizeof(float) * category.MeansPerValue),
                TextTransform text
                    when InputGroup.IsSparse(text) && model.Family.Traits.ReadsSparseRows =>
                    SparseRowStore.BytesOf(text.MeanTerms),
                var dense => (long)sizeof(float) * InputGroup.DenseWidthOf(dense),
            }
        ) + (sizeof(float) * (long)model.Heads.Count);
}
