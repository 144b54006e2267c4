using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Datasets.Embeddings;
using OrleansMl.Engines.Torch.Datasets.Text;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Reads all rows of a dataset version, only the columns that a plan needs, shard by shard into a table per split.</summary>
/// <param name="reader">Reads the shards.</param>
/// <param name="placement">Decides between memory and disk; null: always memory.</param>
/// <param name="pulse">Called for each batch.</param>
internal sealed class TableLoader(
    IDatasetReader reader,
    TablePlacement? placement = null,
    Action? pulse = null
)
{
    /// <summary>Rows kept raw, to check the exported model with.</summary>
    public const int RawRows = 16;

    private const int RowsPerReport = 64;

    private static readonly string[] Splits = ["train", "validation", "test"];

    public IDatasetReader Reader => reader;

    /// <summary>Whether a dataset without usable training rows is loaded instead of rejected.</summary>
    public bool AllowsEmpty { get; init; }

    /// <summary>The outputs of the plan's frozen encoders.</summary>
    public FrozenEmbeddings? Embeddings { get; init; }

    /// <summary>The dataset's image files.</summary>
    public IImageFiles? Images { get; init; }

    /// <summary>Starts the progress report of one load.</summary>
    public Func<PreparationProgress>? StartProgress { get; init; }

    /// <param name="dataset">Schema and rows of each split.</param>
    /// <param name="shards">The local shard paths, in order.</param>
    /// <param name="stop">Checked between batches.</param>
    /// <param name="continuation">The fine-tuning plan; null to train from scratch.</param>
    /// <param name="part">This slot's partition of the training rows. Followers need no other rows.</param>
    /// <param name="keys">The time and group columns to load; null: none.</param>
    /// <param name="sample">The ascending indices of the only rows to load, which the statistics must count. They stay in memory.</param>
    /// <exception cref="InvalidInputException">The rows neither fit in memory nor can be streamed, a target is missing or unknown, or the shards aren't what the manifest says.</exception>
    public TrainingTables Load(
        ModelPlan plan,
        DatasetManifest dataset,
        IReadOnlyList<string> shards,
        CancellationToken stop,
        Continuation? continuation = null,
        long seed = 0,
        TrainingPart? part = null,
        KeyColumns? keys = null,
        long[]? sample = null
    )
    {
        part ??= TrainingPart.Whole;
        var counted = Splits
            .Select(split => dataset.Statistics.FirstOrDefault(s => s.Split == split)?.Rows ?? 0)
            .ToArray();
        var choice = RowChoice.Choose(reader, plan, continuation, dataset, shards, seed, stop);
        long[] rows = choice is null
            ? [.. counted, 0]
            : [choice.New, .. counted.Skip(1), choice.Earlier];
        rows[0] = part.RowsOf(rows[0]);
        rows[3] = part.RowsOf(rows[3]);
        if (part.Follows)
        {
            rows[1] = 0;
            rows[2] = 0;
        }
        if (rows.Max() > int.MaxValue)
            throw new InvalidInputException(
                $"One of the splits of {dataset.Id} has {rows.Max():N0} rows, but training supports at most {int.MaxValue:N0} rows per split."
            );

        var (columns, tables, probabilities, scales) = Prepare(
            plan,
            dataset,
            rows,
            keys,
            isSample: sample is not null
        );
        var decodes = plan.DecodesImages();
        var rawSplit = Math.Max(
            0,
            Array.FindLastIndex(CountLabeledRows(plan, dataset, rows), r => r > 0)
        );
        var raw = new RawInputRecorder(
            plan,
            (int)Math.Min(RawInputRecorder.RowsFor(plan, RawRows), rows[rawSplit]),
            Images
        );
        var filler = new TableFiller(plan, dataset.Id, tables, counted, choice, part, probabilities)
        {
            Images = Images,
            Scales = scales,
        };
        var spelling = new RowSpelling(plan);
        var runs = new RunIndex(dataset.Shards);
        var position = 0L;
        var sampled = 0;
        var tested = 0;
        var testStep = 1 + (rows[2] / JudgedPredictions.MaxRows);
        List<(int, long)> testPositions = [];
        var progress = StartProgress?.Invoke();
        for (var i = 0; i < shards.Count; i++)
        {
            foreach (var stored in reader.ReadShard(shards[i], dataset.Schema, columns))
            {
                Heartbeat(stop);
                var batch = spelling.Apply(Embeddings?.AddTo(stored, plan, position) ?? stored);
                for (var row = 0; row < batch.Rows; row++)
                {
                    if (
                        sample is not null
                        && (sampled == sample.Length || sample[sampled] != position + row)
                    )
                        continue;

                    sampled++;
                    if (decodes)
                        Heartbeat(stop);
                    if (decodes || row % RowsPerReport == 0)
                        progress?.Report(position + row);
                    filler.Version = runs.At(position + row).SinceVersion;
                    var split = filler.Add(batch, row);
                    if (split == rawSplit && !raw.Full)
                        raw.Add(batch.Columns, row);
                    if (split == DatasetSplits.Test && tested++ % testStep == 0)
                        testPositions.Add((tested - 1, position + row));
                }
                position += batch.Rows;
            }
        }
        progress?.End();
        var filled = filler.Complete();
        if (filled[0].Rows == 0 && !AllowsEmpty)
            throw new InvalidInputException(
                choice is { New: 0 }
                    ? $"None of the rows added to {dataset.Id} is in the training split. Append more rows, or train on all rows by removing 'rows: new' from the configuration."
                    : $"Training needs rows with a value in every target column, but the training split of {dataset.Id} has no such row. Target columns: {string.Join(", ", plan.Heads.Select(head => $"'{head.Column}'"))}."
            );
        if (filler.Examples.AreAllUnlabeled)
            throw new InvalidInputException(
                $"No row of {dataset.Id} has a completion or an assistant's turn within the model's token limit. Shorten the prompts, or import the model with a higher text.max_tokens."
            );

        var replayed = continuation?.Replay > 0 && filled[3].Rows > 0;
        return new TrainingTables(
            replayed ? filled[0].Concat(filled[3]) : filled[0],
            filled[1],
            filled[2],
            raw.ToTensors(),
            filled[rawSplit]
        )
        {
            Earlier = filled[3],
            TestPositions = testPositions,
            Notes = [.. filler.Examples.Notes],
            ClassesOfAllSlots = filler.ClassesOfAllSlots(includesEarlier: continuation?.Replay > 0),
            Order = replayed ? Rehearsal.Order(filled[0], filled[3], choice!.Classes, plan) : null,
        };
    }

    /// <summary>Loads chosen rows, whatever their split, as the training table.</summary>
    /// <param name="positions">The indices in the dataset of rows that have every target, ascending.</param>
    /// <param name="read">Reads some columns of the batches that hold those rows, each with the index of its first row.</param>
    /// <param name="keys">The time and group columns to load.</param>
    public TrainingTables LoadRows(
        ModelPlan plan,
        DatasetManifest dataset,
        long[] positions,
        Func<IReadOnlyList<string>, IEnumerable<(long First, DatasetBatch Batch)>> read,
        KeyColumns keys
    )
    {
        var (columns, tables, probabilities, scales) = Prepare(
            plan,
            dataset,
            [positions.Length, 0],
            keys
        );
        var filler = new TableFiller(
            plan,
            dataset.Id,
            tables,
            [],
            null,
            TrainingPart.Whole,
            probabilities
        )
        {
            Images = Images,
            Scales = scales,
        };
        var raw = new RawInputRecorder(
            plan,
            Math.Min(RawInputRecorder.RowsFor(plan, RawRows), positions.Length),
            Images
        );
        var spelling = new RowSpelling(plan);
        var next = 0;
        foreach (var (first, stored) in read(columns))
        {
            placement?.Heartbeat();
            var batch = spelling.Apply(Embeddings?.AddTo(stored, plan, first) ?? stored);
            for (; next < positions.Length && positions[next] < first + batch.Rows; next++)
            {
                var row = (int)(positions[next] - first);
                filler.Add(batch, row, positions[next]);
                if (!raw.Full)
                    raw.Add(batch.Columns, row);
            }
        }
        return new TrainingTables(tables[0], tables[1], tables[1], raw.ToTensors(), tables[0]);
    }

    /// <summary>Like <see cref="Load"/>, for rows already in memory. Returns null if no row has all targets with known classes.</summary>
    public TrainingTables? LoadKnown(ModelPlan plan, DatasetManifest rows, CancellationToken stop)
    {
        try
        {
            return Load(plan, rows, [""], stop);
        }
        catch (InvalidInputException)
        {
            return null;
        }
    }

    /// <summary>Creates empty tables.</summary>
    public static TrainingTables None(ModelPlan plan)
    {
        var none = Splits.Select(split => Allocate(plan, split, 0)).ToArray();
        return new TrainingTables(none[0], none[1], none[2], [], none[0]);
    }

    /// <summary>Lists the columns to read, and allocates a table for each number of rows.</summary>
    private (
        List<string> Columns,
        SplitTable[] Tables,
        ProbabilityLoader Probabilities,
        RowScaleLoader Scales
    ) Prepare(
        ModelPlan plan,
        DatasetManifest dataset,
        long[] rows,
        KeyColumns? keys,
        bool isSample = false
    )
    {
        List<string> columns =
        [
            .. plan.Inputs.Select(input => input.Column),
            .. TableFiller.TargetColumns(plan),
        ];
        var probabilities = new ProbabilityLoader(plan, dataset, columns);
        var scales = new RowScaleLoader(plan, dataset, columns);
        columns.AddRange(keys?.Names ?? []);

        var extras = probabilities.Widths.Sum() + scales.Width;
        if (isSample)
            placement?.HoldSample(rows.Sum(), extras);
        var spill = isSample ? null : placement?.Decide(rows.Sum(), extras);
        var decoded = plan.DecodesImages() ? placement?.OpenDecodedImages() : null;
        var tables = rows.Select(
                (count, i) =>
                    Allocate(plan, i < Splits.Length ? Splits[i] : Splits[0], count, spill, decoded)
                        .WithProbabilities(probabilities.Widths, spill)
            )
            .Select(table =>
                scales.Allocate(table, spill) with
                {
                    Times = keys?.Time is null ? null : new RowStore<double>(table.Rows, 1, spill),
                    Groups = keys?.Group is null
                        ? null
                        : new RowStore<double>(table.Rows, 1, spill),
                }
            )
            .ToArray();
        return (columns, tables, probabilities, scales);
    }

    private void Heartbeat(CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        placement?.Heartbeat();
        pulse?.Invoke();
    }

    /// <summary>Counts each split's labeled rows, using the output with the most missing values.</summary>
    private static long[] CountLabeledRows(ModelPlan plan, DatasetManifest dataset, long[] rows) =>
        [
            .. Splits.Select(
                (split, i) =>
                    rows[i]
                    - (
                        dataset
                            .Statistics.FirstOrDefault(s => s.Split == split)
                            ?.Columns.Where(c =>
                                plan.Predicting().Any(head => head.Column == c.Column)
                            )
                            .Max(c => (long?)c.Missing)
                        ?? 0
                    )
            ),
        ];

    /// <summary>Allocates a table of zeros, in memory unless <paramref name="spill"/> is given.</summary>
    public static SplitTable Allocate(
        ModelPlan plan,
        string split,
        long rows,
        SpillDirectory? spill = null,
        DecodedImages? decoded = null
    ) =>
        new(
            split,
            (int)rows,
            [.. InputGroup.Of(plan).Select(group => Allocate(group, rows, spill, decoded))],
            [
                .. plan.Predicting()
                    .Select(head =>
                        head.Type switch
                        {
                            FeatureType.Category => (TargetColumn)
                                new TargetColumn.Category(new RowStore<int>(rows, 1, spill)),
                            FeatureType.Binary => new TargetColumn.Binary(
                                new RowStore<float>(rows, 1, spill)
                            ),
                            _ => new TargetColumn.Number(
                                new RowStore<float>(rows, head.TargetWidth(), spill)
                            ),
                        }
                    ),
            ]
        );

    private static FeatureColumn Allocate(
        InputGroup group,
        long rows,
        SpillDirectory? spill,
        DecodedImages? decoded
    ) =>
        group.Inputs[0].Transform switch
        {
            _ when group.IsForTrees => new FeatureColumn.Dense(
                new RowStore<float>(rows, group.DenseWidth, spill)
            ),
            ImageTransform { Resize: not null } files when decoded is not null =>
                new FeatureColumn.Image(
                    files,
                    new RowStore<byte>(rows, sizeof(long), spill),
                    decoded
                ),
            ImageTransform image => new FeatureColumn.Image(
                image,
                new RowStore<byte>(rows, image.Height * image.Width * image.Channels, spill)
            ),
            CategoryTransform => new FeatureColumn.Category(new RowStore<int>(rows, 1, spill)),
            _ when group.SparseEntries is { } entries => new FeatureColumn.Sparse(
                new SparseRowStore(rows, group.DenseWidth, entries, spill)
            ),
            _ => new FeatureColumn.Dense(new RowStore<float>(rows, group.DenseWidth, spill)),
        };
}
