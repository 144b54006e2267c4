using System.Text;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Monitoring.Descriptors;

/// <summary>Converts the values of one input to the percentiles of their descriptors. Not thread-safe.</summary>
public sealed class DescriptorReference
{
    private readonly DescriptorPlan _plan;
    private readonly TextDescriptors? _texts;
    private readonly double[][] _reference;
    private SplitMix64 _random = new(0);

    private DescriptorReference(
        DescriptorPlan plan,
        IReadOnlyList<double[]> rows,
        TextDescriptors? texts = null
    )
    {
        _plan = plan;
        _texts = texts;
        _reference = [.. plan.Names.Select((_, i) => rows.Select(row => row[i]).ToArray())];
    }

    /// <summary>Why the input cannot be checked for drift; null if it can.</summary>
    public string? Problem { get; private init; }

    /// <summary>Creates the reference from the <see cref="ImageDescriptors"/> of a sample.</summary>
    public static DescriptorReference OfImages(
        DescriptorPlan plan,
        IReadOnlyList<double[]> descriptors
    ) => new(plan, descriptors);

    /// <summary>Creates the reference from a sample of texts.</summary>
    public static DescriptorReference OfTexts(DescriptorPlan plan, IReadOnlyList<string> texts)
    {
        var descriptors = new TextDescriptors(texts);
        return new(plan, [.. texts.Select(descriptors.Of)], descriptors);
    }

    /// <summary>Creates a reference that measures nothing.</summary>
    public static DescriptorReference Unreadable(DescriptorPlan plan, string reason) =>
        new(plan, [])
        {
            Problem =
                $"'{plan.Input}' is not checked for drift: {plan.Dataset.Id} cannot be read. {reason}",
        };

    /// <summary>Returns one tensor of percentiles for each descriptor. A missing value gives NaN.</summary>
    internal IReadOnlyList<InferenceTensor> Measure(IReadOnlyList<InferenceTensor> inputs)
    {
        if (
            Problem is not null
            || inputs.FirstOrDefault(input => input.Name == _plan.Input) is not { } tensor
        )
            return [];

        var rows = TensorValues
            .Elements(tensor)
            .Select(value => value.IsEmpty ? null : Describe(value.Span))
            .ToList();
        return
        [
            .. _plan.Names.Select(
                (name, i) =>
                    ByteInputs.Numbers(
                        name,
                        [
                            .. rows.Select(row =>
                                row is null ? double.NaN : Percentile(_reference[i], row[i])
                            ),
                        ]
                    )
            ),
        ];
    }

    private double[] Describe(ReadOnlySpan<byte> value) =>
        _texts?.Of(Encoding.UTF8.GetString(value)) ?? ImageDescriptors.Of(value);

    // Ties are broken at random, which keeps the percentiles uniform even if most reference values are equal.
    private double Percentile(double[] reference, double value)
    {
        var below = 0;
        var tied = 0;
        foreach (var other in reference)
        {
            below += other < value ? 1 : 0;
            tied += other == value ? 1 : 0;
        }
        return 100 * (below + (_random.NextDouble() * (tied + 1))) / (reference.Length + 1);
    }
}
