using OrleansMl.Core.Training.Adversarial;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Attacks;

/// <summary>What an attack may do to one tensor of a batch. Each tensor here has the shape of one row, in the network's normalized units.</summary>
/// <param name="Group">The tensor's position in the batch.</param>
/// <param name="Radius">The largest change; 0 for elements that must not change.</param>
/// <param name="Minimum">The smallest valid value.</param>
/// <param name="Maximum">The largest valid value.</param>
/// <param name="Grid">The distance between consecutive integers, or 0 for a continuous element; null if all are continuous.</param>
internal sealed record GroupBounds(
    int Group,
    torch.Tensor Radius,
    torch.Tensor Minimum,
    torch.Tensor Maximum,
    torch.Tensor? Grid
) : IDisposable
{
    /// <summary>Returns the bounds of the tensors that can change at some ε. They belong to no dispose scope.</summary>
    public static GroupBounds[] Of(
        ModelPlan plan,
        IReadOnlyDictionary<string, PerturbationRange> ranges,
        double epsilon,
        torch.Device device
    )
    {
        using var scope = torch.NewDisposeScope();
        List<GroupBounds> bounds = [];
        foreach (var (i, group) in InputGroup.Of(plan).Index())
        {
            var elements = group
                .Inputs.SelectMany(input =>
                    Elements(input.Transform, ranges.GetValueOrDefault(input.Column), epsilon)
                )
                .ToList();
            if (!elements.Exists(element => element.Radius > 0))
                continue;

            long[] shape = group.Inputs[0].Transform is ImageTransform image
                ? [image.Height, image.Width, image.Channels]
                : [elements.Count];
            var hasIntegers = elements.Exists(element => element.Grid > 0);
            bounds.Add(
                new GroupBounds(
                    i,
                    Tensor(element => element.Radius),
                    Tensor(element => element.Minimum),
                    Tensor(element => element.Maximum),
                    hasIntegers ? Tensor(element => element.Grid) : null
                )
            );

            torch.Tensor Tensor(Func<Element, double> part) =>
                torch
                    .tensor(elements.Select(element => (float)part(element)).ToArray(), shape)
                    .to(device)
                    .DetachFromDisposeScope();
        }
        return [.. bounds];
    }

    public void Dispose()
    {
        Radius.Dispose();
        Minimum.Dispose();
        Maximum.Dispose();
        Grid?.Dispose();
    }

    private static IEnumerable<Element> Elements(
        InputTransform transform,
        PerturbationRange? range,
        double epsilon
    )
    {
        return transform switch
        {
            ImageTransform image => Enumerable
                .Range(0, image.Height * image.Width * image.Channels)
                .Select(i => i % image.Channels)
                .Select(channel => Scaled(image.Mean[channel], image.Deviation[channel])),
            NumberTransform number =>
            [
                Scaled(number.Shift, number.Scale),
                .. new Element[number.Width - 1],
            ],
            VectorTransform vector => vector.Shift.Zip(vector.Scale, (a, b) => Scaled(a, b)),
            _ => Enumerable.Repeat(default(Element), InputGroup.DenseWidthOf(transform)),
        };

        Element Scaled(double shift, double scale) =>
            range is null
                ? default
                : new Element(
                    range.RadiusAt(epsilon) / scale,
                    (range.Minimum - shift) / scale,
                    (range.Maximum - shift) / scale,
                    range.IsInteger ? 1 / scale : 0
                );
    }

    private readonly record struct Element(
        double Radius,
        double Minimum,
        double Maximum,
        double Grid
    );
}
