using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Validation;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Checks;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Datasets.Copies;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Privacy;

namespace OrleansMl.Engines.Torch;

/// <summary>Loads an attempt's rows, and checks an imported graph against the serving engine on them.</summary>
internal sealed class CheckedTables(
    AttemptContext context,
    TrainingPlan plan,
    TableLoader loader,
    TablePlacement placement,
    Lazy<MicroBatcher> batcher,
    IInferenceEngine? reference
)
{
    private readonly List<GraphPreflight> _preflights = GraphPreflight.For(
        context.Job,
        plan,
        context.Budget,
        () => batcher.Value.Device
    );

    private IReadOnlyList<string> _rowNotes = [];
    private FoldSample? _sample;

    public TableLoader Loader => loader;

    public HoldoutCopies Copies { get; } = new(plan, context.Budget);

    /// <summary>The size of the imported graphs' files.</summary>
    public long GraphBytes => _preflights.Sum(preflight => preflight.FileBytes);

    /// <summary>The findings about the rows that were loaded.</summary>
    public IEnumerable<string> Notes =>
        [
            .. Copies.Notes,
            .. _preflights.Select(preflight => preflight.PaddingWarning).OfType<string>(),
            .. _rowNotes,
            .. _sample?.Notes ?? [],
        ];

    /// <summary>The dataset, with the row counts of the job's shards.</summary>
    private DatasetManifest Dataset =>
        context.Job.SampledRows is { } rows
            ? FoldSample.Restrict(context.Job.Dataset, rows)
            : context.Job.Dataset;

    /// <summary>Runs the checks that need no rows of the dataset, and returns the plan with their notes.</summary>
    public TrainingPlan CheckModel()
    {
        _preflights.ForEach(preflight => preflight.CheckWeights());
        var noted = plan with
        {
            Notes =
            [
                .. plan.Notes,
                .. _preflights.SelectMany(preflight => preflight.Notes).Distinct(),
            ],
        };

        if (_preflights.Count > 0 && plan is not { Online: null, Privacy: null })
            CheckGraph(SyntheticRows.Load(plan.Model));
        return noted;
    }

    /// <param name="part">The attempt's plan, or that of one member of an ensemble.</param>
    public TrainingTables Load(TrainingPlan part)
    {
        var (job, observer, diagnosis, _, time) = context;
        var tables = placement.SampleForScoring(
            Copies.RemoveFrom(
                loader.Load(
                    part.Model,
                    Dataset,
                    job.ShardPaths,
                    observer.Stop,
                    plan.Continuation,
                    plan.Trainer.Seed,
                    job.Part,
                    KeyColumns.Of(plan, job.Dataset)
                )
            )
        );
        CheckGraph(tables);
        QueryRows.RequireSizes(plan, tables, NameGroup);
        _rowNotes =
        [
            .. tables.Notes,
            .. FalseNegatives.Notes(plan, tables.Train),
            .. QueryRows.Notes(plan, tables),
        ];

        var quiet = new QuietObserver(observer, () => ModelFitter.InitialProgress);
        diagnosis?.Inspect(
            part,
            tables,
            new ModelFitter(job, quiet, time, () => batcher.Value, context.Record)
        );
        return tables;
    }

    /// <summary>Loads every row that has a model's targets, in the dataset's order and without checks.</summary>
    public TrainingTables LoadAll(ModelPlan model, KeyColumns? keys = null) =>
        loader.Load(model, Dataset, context.Job.ShardPaths, context.Observer.Stop, keys: keys);

    /// <summary>Loads the rows of <c>cross_validation.max_rows</c> into memory.</summary>
    public TrainingTables LoadSample(ModelPlan model, KeyColumns? keys = null)
    {
        var job = context.Job;
        _sample ??= new FoldSampler(job.GetConfig(), job.Dataset, ReadWithPulse).Draw(
            plan.CrossValidation!.MaxRows!.Value
        );
        var tables = loader.Load(
            model,
            FoldSample.Restrict(job.Dataset, _sample.RowsBySplit),
            job.ShardPaths,
            context.Observer.Stop,
            keys: keys ?? KeyColumns.Of(plan, job.Dataset),
            sample: _sample.Positions
        );
        QueryRows.RequireSizes(plan, tables, NameGroup);
        return tables;
    }

    /// <summary>Streams the raw values of some columns, with the dataset version that added them.</summary>
    public IEnumerable<(DatasetBatch Batch, int Import)> Read(IReadOnlyList<string> columns) =>
        from shard in context.Job.ShardPaths.Zip(context.Job.Dataset.Shards)
        from read in shard.Second.CutAtRuns(
            loader.Reader.ReadShard(shard.First, context.Job.Dataset.Schema, columns)
        )
        select (read.Batch, shard.Second.GetRuns()[read.Run].GetImportVersion());

    private IEnumerable<DatasetBatch> ReadWithPulse(IReadOnlyList<string> columns)
    {
        foreach (var (batch, _) in Read(columns))
        {
            placement.Heartbeat();
            yield return batch;
        }
    }

    private string? NameGroup(string name, double code)
    {
        var column = context.Job.Dataset.Schema.First(each => each.Name == name);
        var names =
            from read in Read([name])
            let values = read.Batch.Columns[0]
            from row in Enumerable.Range(0, read.Batch.Rows)
            where TableColumnWriter.GroupKey(values, row) == code
            select values.Numbers is { } numbers
                ? $"{numbers[row]}"
                : CategoryText.Of(column, values, row);
        return names.First();
    }

    // One check per run is enough, so resumed attempts and followers skip it, unless its warning would be lost.
    private void CheckGraph(TrainingTables tables)
    {
        var mayWarn = plan.Model.Inputs.Any(input =>
            input.Transform is TensorTransform { IsPadValueSet: true }
        );
        if (context.Job.Part.Follows || (context.Job.ResumeFrom is not null && !mayWarn))
            return;

        foreach (var preflight in _preflights)
            preflight.CheckRows(
                tables,
                reference
                    ?? throw new InvalidOperationException(
                        "Training an imported graph needs a reference engine."
                    )
            );
    }
}
