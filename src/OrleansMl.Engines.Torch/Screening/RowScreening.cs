using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets.Screening;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Screening;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Schedules;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Datasets.Embeddings;
using OrleansMl.Engines.Torch.Estimators;

namespace OrleansMl.Engines.Torch.Screening;

/// <summary>Ranks the rows of a dataset by how likely they are poisoned or mislabeled, and writes the ranking to the scratch directory.</summary>
internal sealed class RowScreening(
    IDatasetReader reader,
    DatasetJob job,
    ModelFitter trainer,
    MemoryBudget budget,
    ITrainingObserver observer,
    FrozenEmbeddings embeddings
)
{
    /// <summary>The second pass trains without the rows that the first found to be probably wrong.</summary>
    private const int Passes = 2;

    private const double ProbablyWrong = 0.5;
    private const int PredictedRows = 16_384;

    private readonly WorkerPulse _pulse = new(budget, observer);

    /// <exception cref="InvalidInputException">The dataset cannot be screened.</exception>
    public RowScreeningOutcome Run(ScreeningJob request, EncoderLoader encoders)
    {
        var plan = Embed(ScreeningPlan.Create(job.Dataset, request, job.Encoders), encoders);
        var tables = Load(plan);
        var classes = plan.Models[0].Model.Heads[0].Classes;
        int[] labels =
        [
            .. Enumerable
                .Range(0, tables[0].Rows)
                .Select(row => (int)tables[0].Targets[0].Read(row)),
        ];

        var isPoisoned = new bool[labels.Length];
        var backdoors = FindBackdoors(plan, tables[0], labels, isPoisoned);
        var noise = FitNoise(plan, tables, labels, isPoisoned);

        var origins = RowOrigin.ReadAll(reader, job, request.Target, _pulse.Beat);
        var ranking = new RowRanking(noise, labels, isPoisoned, request.MinScore);
        var files = new ScreeningFiles(ranking, origins, labels, classes);
        var result = new ScreeningResult
        {
            Dataset = request.Dataset,
            Target = request.Target,
            Rows = labels.Length,
            Mislabeled = ranking.Rows.Count(row => row.Reason is SuspectReason.Mislabeled),
            Threshold = request.MinScore
                ?? ranking
                    .Rows.Where(row => row.Reason is SuspectReason.Mislabeled)
                    .Min(row => (double?)row.Score),
            Poisoned = ranking.Rows.Count(row => row.Reason is SuspectReason.Backdoor),
            NoiseRate = ranking.HasSignal ? noise.NoiseRate : 0,
            Accuracy = ranking.Accuracy,
            Backdoors = backdoors,
            Top = files.Top(),
            Notes = [.. plan.Notes, .. ScreeningNotes.Of(plan, ranking, labels)],
        };
        return files.Write(job.ScratchDirectory, result, _pulse.Beat);
    }

    // All models have the same inputs, so they share the embeddings and their scaling.
    private ScreeningPlan Embed(ScreeningPlan plan, EncoderLoader encoders)
    {
        var scaled = embeddings.Prepare(plan.Models[0], encoders)!.Model.Inputs;
        return plan with
        {
            Models =
            [
                .. plan.Models.Select(model =>
                    model with
                    {
                        Model = model.Model with { Inputs = [.. model.Model.Inputs.Select(Scale)] },
                    }
                ),
            ],
        };

        InputPlan Scale(InputPlan input, int index) =>
            input.FindFrozenEncoder() is null ? input : scaled[index];
    }

    private List<SplitTable> Load(ScreeningPlan plan)
    {
        // Each fold's training rows are copied.
        var rowBytes = plan
            .Models.Select(model =>
                TableLoader
                    .Allocate(model.Model, "train", 0)
                    .Stores.Sum(store => (long)store.RowBytes)
            )
            .ToList();
        var bytes =
            (job.Dataset.Rows * rowBytes.Sum())
            + (Math.Min(job.Dataset.Rows, ScreeningPlan.MaxTrainingRows) * rowBytes.Max());
        if (bytes > budget.TableBytes)
            throw new InvalidInputException(
                $"Screening needs {ByteSize.Format(bytes)} to hold all rows of {job.Dataset.Id} in memory. That is more than the allowed {100 * budget.DatasetShare:0}% of {budget}. Exclude columns, screen the data in parts, or raise the memory limit."
            );

        var loader = new TableLoader(new AllRowsReader(reader, job.Dataset), pulse: _pulse.Beat)
        {
            Embeddings = embeddings,
            Images = job.OpenImages(),
        };
        return
        [
            .. plan.Models.Select(model =>
                loader
                    .Load(
                        model.Model,
                        AllRowsReader.Describe(plan.Dataset),
                        job.ShardPaths,
                        observer.Stop
                    )
                    .Train
            ),
        ];
    }

    private List<SuspectedBackdoor> FindBackdoors(
        ScreeningPlan plan,
        SplitTable table,
        int[] labels,
        bool[] isPoisoned
    )
    {
        var model = plan.Models[0].Model;
        var classes = model.Heads[0].Classes;
        List<SuspectedBackdoor> backdoors = [];
        foreach (var input in InputSlice.Of(model, table))
        {
            if (input.Column is not FeatureColumn.Image { Transform: var shape } column)
                continue;

            var images = new LabeledImages(
                shape.Height,
                shape.Width,
                shape.Channels,
                column.Pixels,
                labels,
                classes.Count
            );
            foreach (var (label, pixels, rows) in BackdoorSearch.Run(images, _pulse.Beat))
            {
                backdoors.Add(
                    new SuspectedBackdoor
                    {
                        Column = input.Input.Column,
                        Label = classes[label],
                        Pixels = pixels,
                        Rows = rows.Length,
                    }
                );
                foreach (var row in rows)
                    isPoisoned[row] = true;
            }
        }
        return backdoors;
    }

    private LabelNoiseModel FitNoise(
        ScreeningPlan plan,
        List<SplitTable> tables,
        int[] labels,
        bool[] isPoisoned
    )
    {
        var classes = plan.Models[0].Model.Heads[0].Classes.Count;
        List<float[]> predictions = [];
        LabelNoiseModel? noise = null;
        var progress = ModelFitter.InitialProgress with
        {
            TotalSteps = Passes * plan.Models.Count * plan.Folds,
        };
        var counted = trainer.WithObserver(new QuietObserver(observer, () => progress));
        for (var pass = 1; pass <= Passes; pass++)
        {
            var shuffled = new int[labels.Length];
            EpochOrder.Write(seed: 0, pass, shuffled);

            // Dealing the rows out in the order of their classes stratifies the folds.
            var folds = new int[labels.Length];
            foreach (var (place, row) in shuffled.OrderBy(row => labels[row]).Index())
                folds[row] = place % plan.Folds;

            var clean = Array.FindAll(shuffled, row => !isPoisoned[row]);
            var trusted = noise is null
                ? clean
                : Array.FindAll(clean, row => noise.ScoreRow(row).Score < ProbablyWrong);
            foreach (var (model, table) in plan.Models.Zip(tables))
            {
                predictions.Add(new float[labels.Length * classes]);
                for (var fold = 0; fold < plan.Folds; fold++)
                {
                    int[] training =
                    [
                        .. trusted
                            .Where(row => folds[row] != fold)
                            .Take(ScreeningPlan.MaxTrainingRows),
                    ];
                    using var fitted = counted.Fit(model, table.Take(training), table.Take([]));
                    Predict(
                        fitted,
                        table,
                        Array.FindAll(shuffled, row => folds[row] == fold),
                        predictions[^1]
                    );
                    progress = progress with { Step = progress.Step + 1 };
                    observer.OnProgress(progress, []);
                }
            }
            noise = LabelNoiseModel.Fit(predictions, labels, classes, clean);
        }
        return noise!;
    }

    private void Predict(IFittedModel model, SplitTable table, int[] rows, float[] probabilities)
    {
        var classes = probabilities.Length / table.Rows;
        foreach (var chunk in rows.Chunk(PredictedRows))
        {
            _pulse.Beat();
            var values = model.Predict(table.Take(chunk), 0, chunk.Length)[0].Values;
            for (var i = 0; i < chunk.Length; i++)
                Array.Copy(values, i * classes, probabilities, chunk[i] * classes, classes);
        }
    }
}
