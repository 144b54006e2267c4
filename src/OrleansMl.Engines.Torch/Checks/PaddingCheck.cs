using OrleansMl.Contracts;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Checks;

/// <summary>Finds out whether a graph ignores padding. If it does not, a row's loss depends on its batch, and differs from what is served.</summary>
internal static class PaddingCheck
{
    private const int ProbedRows = 3;
    private const int ScannedRows = 10_000;

    /// <summary>Runs the shortest rows alone and padded. Returns a warning if the results differ although all pad values are configured.</summary>
    /// <param name="findDifference">Compares two results, and returns null if they agree.</param>
    /// <exception cref="InvalidInputException">The results differ with a default pad value.</exception>
    public static string? Run(
        GraphModel model,
        SplitTable table,
        torch.Device device,
        Func<torch.Tensor, torch.Tensor, string?> findDifference
    )
    {
        var ragged = model
            .Plan.Graph!.Inputs.Where(input => input.Layout is { IsRagged: true })
            .ToList();
        if (ragged.Count == 0)
            return null;

        using var assembler = new BatchAssembler(table, model.Plan);
        using var noGradient = torch.no_grad();
        foreach (
            var row in Enumerable
                .Range(0, Math.Min(table.Rows, ScannedRows))
                .OrderBy(row => LengthOf(model.Plan, table, row))
                .Take(ProbedRows)
        )
        {
            using var scope = torch.NewDisposeScope();
            var batch = assembler.Assemble([row]).To(device);
            var alone = model.Combine(batch, training: false);

            // A row whose labels are all ignored has no loss of its own.
            if (
                alone.isfinite().all().item<bool>()
                && findDifference(
                    alone,
                    model.Combine(PaddedBatches.PadToLongest(model.Plan, batch), training: false)
                )
                    is { } difference
            )
                return Report(ragged, difference);
        }
        return null;
    }

    private static float LengthOf(ModelPlan plan, SplitTable table, int row)
    {
        var length = 0f;
        foreach (var (group, column) in InputGroup.Of(plan).Zip(table.Features))
        {
            var start = 0;
            foreach (var input in group.Inputs)
            {
                for (
                    var axis = 0;
                    input.Transform is TensorTransform tensor && axis < tensor.MaxShape.Count;
                    axis++
                )
                    length += ((FeatureColumn.Dense)column).Values[row][start + axis];
                start += input.Width;
            }
        }
        return length;
    }

    private static string Report(List<GraphInput> ragged, string difference)
    {
        var values = string.Join(
            ", ",
            ragged.Select(input => $"'{input.Tensor.Name}' with {input.Layout!.PadValue}")
        );
        var finding = $"Padding {values} changes a row's result ({difference})";
        return ragged.TrueForAll(input => input.Layout!.IsPadValueSet)
            ? $"{finding}. The model is trained on padded batches as configured, but predictions are computed without padding, so they can differ from the run's metrics."
            : throw new InvalidInputException(
                $"{finding}, so its loss would depend on the other rows of its batch. Give the model a mask as an input, or set the values that it ignores, as in {{ name: {ragged[0].Tensor.Name}, type: tensor, preprocessing: {{ pad_value: 1 }} }}. If each of these inputs has a pad_value, training continues with a warning."
            );
    }
}
