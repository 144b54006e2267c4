using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Engines.Torch.Datasets;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>Turns rows in the form of <see cref="TensorTransform"/> into padded batches.</summary>
internal static class PaddedBatches
{
    /// <summary>Returns the rows padded to the longest of them in each dimension.</summary>
    public static torch.Tensor Pad(TensorTransform layout, torch.Tensor rows)
    {
        var rank = layout.MaxShape.Count;
        var values = rows.narrow(1, rank, layout.Width - rank)
            .reshape([
                rows.shape[0],
                layout.Digits,
                .. layout.MaxShape.Select(length => (long)length),
            ]);
        if (layout.IsRagged)
        {
            foreach (
                var (axis, length) in rows.narrow(1, 0, rank)
                    .amax([0])
                    .cpu()
                    .data<float>()
                    .ToArray()
                    .Index()
            )
                values = values.narrow(axis + 2, 0, (long)length);
        }
        if (!layout.HasLargeIntegers)
            return values.select(1, 0).contiguous();

        var digits = values.to(torch.ScalarType.Int64);
        const long radix = 1L << TensorTransform.DigitBits;
        return digits.select(1, 0)
            + ((digits.select(1, 1) + (digits.select(1, 2) * radix)) * radix);
    }

    /// <summary>Returns a copy of a batch that is padded as if it held the dataset's longest row.</summary>
    public static Batch PadToLongest(ModelPlan plan, Batch batch)
    {
        if (!plan.Graph!.Inputs.Any(input => input.Layout is { IsRagged: true }))
            return batch;

        var copy = batch with { Features = [.. batch.Features.Select(feature => feature.clone())] };
        foreach (var (input, rows) in plan.Graph.Inputs.Zip(GraphFeed.Split(plan, copy)))
        foreach (var (axis, length) in (input.Layout?.MaxShape ?? []).Index())
            rows.select(1, axis).fill_(length);
        return copy;
    }

    /// <summary>Returns a copy of a one-row batch in which each variable dimension has half its length.</summary>
    public static Batch Halve(ModelPlan plan, Batch row)
    {
        var copy = row with { Features = [.. row.Features.Select(feature => feature.clone())] };
        foreach (var (input, values) in plan.Graph!.Inputs.Zip(GraphFeed.Split(plan, copy)))
        {
            if (input.Layout is not { IsRagged: true, HasLargeIntegers: false } layout)
                continue;

            var elements = values[0]
                .narrow(0, layout.MaxShape.Count, layout.Width - layout.MaxShape.Count)
                .view([.. input.RowShape]);
            foreach (
                var (axis, length) in layout
                    .MaxShape.Index()
                    .Where(axis => input.Tensor.Shape[axis.Index + 1] < 0)
            )
            {
                values.select(1, axis).fill_(length - (length / 2));
                elements.narrow(axis, length - (length / 2), length / 2).fill_(layout.PadValue);
            }
        }
        return copy;
    }
}
