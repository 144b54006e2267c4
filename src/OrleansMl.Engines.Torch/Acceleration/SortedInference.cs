using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Acceleration;

/// <summary>
/// Runs the rows of a table through a model without gradients. If the model is a transformer, a window of rows is sorted by length first,
/// so that a batch needs hardly any padding and few groups. The outputs are in the order of the rows.
/// </summary>
/// <param name="plan">The model.</param>
/// <param name="batcher">Runs each batch.</param>
/// <param name="batchSize">The most rows of a batch.</param>
internal sealed class SortedInference(ModelPlan plan, MicroBatcher batcher, int batchSize)
{
    /// <summary>More rows would hardly make the lengths in a batch more alike.</summary>
    private const int SortedRows = 1_024;

    /// <summary>The most rows to pass to <see cref="Run"/>. A window of images or of a vocabulary would take too much memory.</summary>
    public int WindowRows { get; } =
        ReadsTexts(plan)
        && !plan.HasVocabulary()
        && !plan.LearnsFromPairs()
        && plan.Inputs.All(input => input.Transform is not ImageTransform)
            ? Math.Max(batchSize, SortedRows)
            : batchSize;

    /// <summary>Returns the outputs of a forward pass that treats rows independently.</summary>
    /// <param name="window">Rows on the device.</param>
    /// <param name="forward">The pass.</param>
    /// <param name="stop">Checked between batches.</param>
    public IReadOnlyList<torch.Tensor> Run(
        Batch window,
        Func<Batch, IReadOnlyList<torch.Tensor>> forward,
        CancellationToken stop
    )
    {
        if (window.Rows <= batchSize)
            return batcher.Infer(window, forward);

        var batches = Divide(LengthsOf(window), batchSize);
        var outputs = batches.ConvertAll(rows =>
        {
            stop.ThrowIfCancellationRequested();
            var indices = torch.tensor(rows).to(batcher.Device);
            return batcher.Infer(
                new Batch(
                    rows.Length,
                    [.. window.Features.Select(feature => feature.index_select(0, indices))],
                    []
                ),
                forward
            );
        });
        var places = torch
            .tensor(batches.SelectMany(rows => rows).ToArray())
            .argsort()
            .to(batcher.Device);
        return
        [
            .. outputs[0]
                .Select(
                    (_, i) =>
                        torch.cat(outputs.ConvertAll(part => part[i]), 0).index_select(0, places)
                ),
        ];
    }

    /// <summary>Divides rows into batches of similar length. To bound the memory, none has more tokens than the largest unsorted batch.</summary>
    internal static List<long[]> Divide(long[] lengths, int batchSize)
    {
        var maxTokens = lengths.Chunk(batchSize).Max(batch => batch.Sum());
        List<List<long>> batches = [];
        var tokens = 0L;
        foreach (var (row, length) in lengths.Index().OrderBy(row => row.Item))
        {
            if (batches.Count == 0 || batches[^1].Count == batchSize || tokens + length > maxTokens)
            {
                batches.Add([]);
                tokens = 0;
            }
            batches[^1].Add(row);
            tokens += length;
        }
        return batches.ConvertAll(rows => rows.ToArray());
    }

    private static bool ReadsTexts(ModelPlan plan)
    {
        List<GraphPlan> graphs =
        [
            .. plan
                .Inputs.Select(input => input.Tuning?.Graph)
                .Append(plan.Graph)
                .OfType<GraphPlan>(),
        ];
        return graphs.Count > 0
            && graphs.TrueForAll(graph =>
                graph.Objective?.IsBatchLevel != true
                && graph.Inputs.All(input => input.Preprocessing?.HasVariableLength() == true)
            );
    }

    /// <summary>Returns the number of tokens in each row's first text.</summary>
    private long[] LengthsOf(Batch window)
    {
        var (graph, tokens) = plan.Inputs.FirstOrDefault(input => input.Tuning is not null)
            is { } encoded
            ? (encoded.Tuning!.Graph!, window.Features[InputGroup.IndexOf(plan, encoded)])
            : (plan.Graph!, GraphFeed.Split(plan, window)[0]);
        return TokenBatches.LengthsOf(graph.Inputs[0].Preprocessing!, tokens);
    }
}
