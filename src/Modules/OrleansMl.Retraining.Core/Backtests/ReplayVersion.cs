using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Comparisons.Rows;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>A model version of a replay. It is loaded by its first prediction, and disposing deletes its files.</summary>
/// <param name="directory">The folder of its files; null if another version owns them.</param>
internal sealed class ReplayVersion(
    IReplayEngine engine,
    RetrainedTask task,
    TrainingOutcome files,
    string? directory
) : IDisposable
{
    private IInferenceSession? _session;

    public RetrainedTask Task => task;

    /// <summary>The rule that it stands for, or null. Such a version has no files.</summary>
    public ReplayRule? Rule { get; init; }

    public ModelVersionSnapshot Snapshot => task.Version;

    public int Number => Snapshot.Id.Version;

    /// <summary>Returns the version as a cycle records it.</summary>
    public CycleVersion Describe() =>
        new(Number, Snapshot.Lineage.Dataset!.Value.Version, $"{Snapshot.Lineage.Run}");

    /// <summary>Returns the version as the start of an update.</summary>
    public WarmStartInput AsStart() =>
        new()
        {
            Version = $"{Snapshot.Id}",
            OnnxPath = files.OnnxPath,
            WeightsPath = files.WeightsPath,
            CarriedPath = files.JudgedPath is "" ? null : files.JudgedPath,
            Dataset = Snapshot.Lineage.Dataset,
            Seen = Snapshot.Lineage.Seen,
            TrainedUntil = Snapshot.Lineage.Seen?.Until,
            IsCrossValidated = Snapshot.Lineage.Seen is { HoldsOutValidation: false },
        };

    /// <summary>Returns the same model under another number. It must not outlive this one.</summary>
    public ReplayVersion Copy(int number, DateTimeOffset now) =>
        new(
            engine,
            RetrainedTask.Of(Snapshot with { Id = new(Snapshot.Id.Name, number), CreatedAt = now }),
            files,
            directory: null
        );

    /// <summary>Returns the predictions of its judged fit; null if it has none for these rows.</summary>
    public JudgedRows? FindJudged(DatasetManifest rows) =>
        JudgedRows.AreValid(Snapshot, rows, rows) ? new(engine.ReadJudged(files.JudgedPath)) : null;

    /// <summary>Returns its judged fit if that must predict a test split in its place; otherwise null. It must not outlive this version.</summary>
    public ReplayVersion? OpenJudgedFit(DatasetManifest rows) =>
        Snapshot.Judged is { Rows: > 0 }
        && JudgedRows.NeedModel(Snapshot, rows, hasRival: true)
        && engine.ReadJudged(files.JudgedPath) is { HoldsOutSplits: true, Model.IsEmpty: false }
            ? new(
                engine,
                task,
                files with
                {
                    OnnxPath = engine.ExtractJudgedModel(files.JudgedPath),
                },
                directory: null
            )
            : null;

    /// <summary>Converts some rows of a batch to the version's inputs.</summary>
    public InputRows ReadInputs(DatasetBatch batch, IReadOnlyList<DatasetColumn> schema, int[] rows)
    {
        var inputs = DatasetInputs.Of(Snapshot.Signature, schema);
        return inputs.Read(
            [
                .. inputs.Columns.Select(column =>
                    batch.Columns[OutcomeColumns.IndexOf(schema, column.Name)]
                ),
            ],
            rows
        );
    }

    public PredictedBatch Run(InputRows inputs)
    {
        _session ??= engine.Load(files.OnnxPath, Snapshot.Signature);
        IReadOnlyList<InferenceTensor> outputs =
            inputs.Rows.Length == 0 ? [] : _session.Run(inputs.Tensors, []);
        return new(inputs.Rows, outputs, inputs.Refused, inputs.Unseen);
    }

    /// <summary>Predicts some rows of a batch, except those that a request could not send.</summary>
    public IEnumerable<(int Row, PredictedValue Value)> Predict(
        DatasetBatch batch,
        IReadOnlyList<DatasetColumn> schema,
        int[] rows
    ) => rows.Length == 0 ? [] : Predict(ReadInputs(batch, schema, rows), batch, schema);

    /// <param name="inputs">The result of <see cref="ReadInputs"/> for the batch.</param>
    public IEnumerable<(int Row, PredictedValue Value)> Predict(
        InputRows inputs,
        DatasetBatch batch,
        IReadOnlyList<DatasetColumn> schema
    ) =>
        Rule?.Predict(batch, schema) is { } values
            ? inputs.Rows.Select(row => (row, values[row]))
            : Predict(inputs);

    public IEnumerable<(int Row, PredictedValue Value)> Predict(InputRows inputs) =>
        inputs.Rows.Length == 0
            ? []
            : inputs.Rows.Zip(task.Live.Evaluator.Decode(Run(inputs).Outputs));

    public void Dispose()
    {
        _session?.Dispose();
        if (directory is not null)
            engine.Delete(directory);
    }
}
