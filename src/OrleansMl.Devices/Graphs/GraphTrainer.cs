using System.Numerics.Tensors;
using OrleansMl.Client.Federated;
using OrleansMl.Client.Federated.Training;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Files;
using static System.FormattableString;

namespace OrleansMl.Devices.Graphs;

/// <summary>Trains one task's weights in place by SGD, with the gradients from the job's training graph.</summary>
internal sealed class GraphTrainer(
    GraphModel model,
    IReadOnlyList<IReadOnlyDictionary<string, object?>> examples,
    LocalTask task,
    Interruption interruption
)
{
    /// <summary>The rows per run where the plan sets no batch size.</summary>
    private const int DefaultRows = 32;
    private const long RowCacheBytes = 16 << 20;

    private readonly DeviceManifest _manifest = model.Manifest;
    private readonly int _count = examples.Count;
    private readonly int _rows = task.Plan.Work is { Batch: > 0 } work ? work.Batch : DefaultRows;
    private readonly string[] _outputs =
    [
        .. model.Manifest.Parameters.Select(name => DeviceManifest.GradientPrefix + name),
        .. model.Manifest.Statistics.Select(name => DeviceManifest.StatisticPrefix + name),
    ];
    private readonly (int Start, int Length)[] _places =
    [
        .. model.Manifest.Parameters.Concat(model.Manifest.Statistics).Select(task.Weights.IndexOf),
    ];
    private float[]? _sums;

    /// <summary>Holds the progress across wake-ups, or null if interrupted training starts again.</summary>
    public TaskCheckpoint? Checkpoint { get; init; }

    /// <summary>The number of leading weights that are not trained.</summary>
    public int FrozenLength { get; init; }

    /// <summary>Batch normalization makes rows depend on each other, and has no variance for a single row.</summary>
    private bool NormalizesBatches => _manifest.Statistics.Count > 0;

    private bool HasBatchLoss => _manifest.BatchLoss == true;

    /// <summary>Returns session options that announce the <c>graph</c> capability if ONNX Runtime is available.</summary>
    public static DeviceSessionOptions Announce(DeviceSessionOptions options) =>
        options with
        {
            RunsGraphs = NativeRuntime.Failure is null,
        };

    /// <summary>Executes the task's plan on the calling thread.</summary>
    public LocalUpdate Run()
    {
        task.Statistics = _manifest.Statistics;
        return LocalSgd.Run(task, _count, EvaluateOnce, Train);
    }

    public (double Loss, double Accuracy) Evaluate()
    {
        using var graph = new BoundGraph(model, _manifest.Evaluation, task.Weights, interruption);
        using var reader = new RowReader(model, graph, examples, interruption);
        string[] names = graph.Outputs.Contains(DeviceManifest.Accuracy)
            ? [DeviceManifest.Loss, DeviceManifest.Accuracy]
            : [DeviceManifest.Loss];

        var sums = new double[names.Length];
        foreach (
            var rows in EvaluationBatches()
                .SelectMany(batch =>
                    HasBatchLoss
                        ? [Whole(graph, reader.Read(batch))]
                        : graph.Split(reader.Read(batch))
                )
        )
        {
            using var outputs = graph.Run(rows, names);
            for (var i = 0; i < names.Length; i++)
                sums[i] += (double)outputs[i].GetTensorDataAsSpan<float>()[0] * rows.Length;
        }
        return (sums[0] / _count, sums.Length > 1 ? sums[1] / _count : double.NaN);
    }

    private (double Loss, double Accuracy) EvaluateOnce()
    {
        var chosen = task.Chosen ?? 0;
        if (Checkpoint?.Progress.Scores.GetValueOrDefault(chosen) is [var loss, var accuracy])
            return (loss, accuracy);

        var scores = Evaluate();
        Checkpoint?.Progress.Scores[chosen] = [scores.Loss, scores.Accuracy];
        return scores;
    }

    /// <summary>A batch-level loss may be undefined for a single row, so such a remainder joins the last batch.</summary>
    private IEnumerable<int[]> EvaluationBatches()
    {
        var batches = Enumerable.Range(0, _count).Chunk(_rows).ToList();
        return HasBatchLoss && batches is [.., [_, _, ..] previous, [var last]]
            ? batches[..^2].Append([.. previous, last])
            : batches;
    }

    private static EncodedRow[] Whole(BoundGraph graph, List<EncodedRow> rows) =>
        graph.Split(graph.Pad(rows), byLength: false).ToList() switch
        {
            [var whole] => whole,
            var groups => throw new InvalidInputException(
                Invariant(
                    $"The model's loss is computed for a whole batch, but the examples {groups[0][0].Index} and {groups[1][0].Index} have different shapes. Pad them, or set the inputs' pad_value in the job."
                )
            ),
        };

    private int Train(DeviceWork work)
    {
        using var graph = new BoundGraph(model, _manifest.Training, task.Weights, interruption);
        using var reader = new RowReader(
            model,
            graph,
            examples,
            interruption,
            work.Epochs == 1 ? 0 : RowCacheBytes
        );

        var steps = Checkpoint?.Resume(task.Weights.Values) ?? 0;
        foreach (
            var batch in LocalSgd
                .Batches(
                    work,
                    _count,
                    smallest: NormalizesBatches || (HasBatchLoss && work.Batch != 1) ? 2 : 1
                )
                .Skip(steps)
        )
        {
            // A full batch runs in chunks of even size, so that its memory does not grow with the number of examples.
            var chunks = work.Batch == 0 ? (batch.Length + DefaultRows - 1) / DefaultRows : 1;
            var groups = Enumerable
                .Range(0, chunks)
                .Select(i =>
                    batch[
                        (int)((long)i * batch.Length / chunks)..(int)(
                            (i + 1L) * batch.Length / chunks
                        )
                    ]
                )
                .SelectMany(chunk => graph.Split(reader.Read(chunk), byLength: !NormalizesBatches));
            Step(
                graph,
                HasBatchLoss ? [Whole(graph, reader.Read(batch))] : groups,
                batch.Length,
                work
            );
            steps++;
            Checkpoint?.CountStep();
        }
        return steps;
    }

    private void Step(BoundGraph graph, IEnumerable<EncodedRow[]> groups, int size, DeviceWork work)
    {
        foreach (var rows in groups)
        {
            using var outputs = graph.Run(rows, _outputs);
            for (var i = 0; i < _places.Length; i++)
            {
                var values = outputs[i].GetTensorDataAsSpan<float>();
                if (rows.Length == size)
                    Apply(i, values, work);
                else
                    TensorPrimitives.MultiplyAdd(
                        values,
                        (float)rows.Length / size,
                        SumOf(i),
                        SumOf(i)
                    );
            }
            if (rows.Length == size)
                return;
        }

        for (var i = 0; i < _places.Length; i++)
        {
            Apply(i, SumOf(i), work);
            SumOf(i).Clear();
        }
    }

    private Span<float> SumOf(int output) =>
        (_sums ??= new float[task.Weights.Values.Length]).AsSpan(
            _places[output].Start,
            _places[output].Length
        );

    /// <summary>Descends along a parameter's gradient, or stores a statistic's new value.</summary>
    private void Apply(int output, ReadOnlySpan<float> values, DeviceWork work)
    {
        if (_places[output].Start < FrozenLength)
            return;

        var weights = task.Weights.Values.AsSpan(_places[output].Start, _places[output].Length);
        if (output >= _manifest.Parameters.Count)
        {
            values.CopyTo(weights);
            return;
        }

        LocalSgd.Correct(task, _places[output], work);
        TensorPrimitives.MultiplyAdd(values, -(float)work.LearningRate, weights, weights);
    }
}
