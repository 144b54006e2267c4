using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving;

/// <summary>Compares the serving engine's outputs with the trained model's before a version is registered.</summary>
public static class GoldenCheck
{
    /// <summary>The allowed float difference: relative above 1 and absolute below.</summary>
    public const double Tolerance = 1e-4;

    /// <summary>Runs the sample's inputs and compares every output it holds.</summary>
    /// <returns>The largest difference found.</returns>
    /// <exception cref="InvalidInputException">An output differs: the exported model isn't the trained one and must not be registered. The message names output, row and both values.</exception>
    public static double Verify(IInferenceSession session, GoldenSample sample)
    {
        ArgumentNullException.ThrowIfNull(session);
        ArgumentNullException.ThrowIfNull(sample);
        var names = sample.Outputs.Select(o => o.Name).ToList();
        return Verify(session.Run(sample.Inputs, names), sample);
    }

    /// <summary>Compares outputs with the sample's.</summary>
    /// <returns>The largest difference found.</returns>
    /// <exception cref="InvalidInputException">An output differs.</exception>
    public static double Verify(IReadOnlyList<InferenceTensor> outputs, GoldenSample sample)
    {
        ArgumentNullException.ThrowIfNull(outputs);
        ArgumentNullException.ThrowIfNull(sample);
        var served = outputs.ToDictionary(o => o.Name);
        return sample.Outputs.Max(expected =>
            served.TryGetValue(expected.Name, out var actual)
                ? Compare(expected, actual, sample.HasRawOutputs)
                : throw Differs(expected, "is missing from the exported model")
        );
    }

    private static double Compare(InferenceTensor expected, InferenceTensor actual, bool isRaw)
    {
        if (actual.Datatype != expected.Datatype || !actual.Shape.SequenceEqual(expected.Shape))
            throw Differs(
                expected,
                $"is {actual.Datatype} [{string.Join(", ", actual.Shape)}] in the exported model but {expected.Datatype} [{string.Join(", ", expected.Shape)}] in the trained one"
            );
        if (isRaw)
            actual = actual with
            {
                Data = actual.Data[..Math.Min(actual.Data.Length, expected.Data.Length)],
            };
        if (expected.Datatype is "FP32" or "FP64")
            return CompareNumbers(expected, actual, isRaw);
        if (!actual.Data.Span.SequenceEqual(expected.Data.Span))
        {
            var at = actual.Data.Span.CommonPrefixLength(expected.Data.Span);
            throw Differs(expected, $"differs starting at byte {at}");
        }
        return 0;
    }

    private static double CompareNumbers(
        InferenceTensor expected,
        InferenceTensor actual,
        bool isRaw
    )
    {
        var trained = TensorValues.Numbers(expected);
        var served = TensorValues.Numbers(actual);
        if (trained.Length != served.Length)
            throw Differs(expected, $"has {served.Length} elements, expected {trained.Length}");
        var floor = isRaw ? trained.Where(double.IsFinite).Append(1).Max(Math.Abs) : 1;
        var largest = 0.0;
        for (var i = 0; i < trained.Length; i++)
        {
            var difference =
                isRaw && trained[i] == served[i]
                    ? 0
                    : Math.Abs(trained[i] - served[i]) / Math.Max(floor, Math.Abs(trained[i]));
            // The negated comparison also rejects NaN.
            if (!(difference <= Tolerance))
                throw Differs(
                    expected,
                    $"is {Show(served[i])} at element {i} in the exported model and {Show(trained[i])} in the trained one; the tolerance is {Tolerance}"
                );
            largest = Math.Max(largest, difference);
        }
        return largest;

        string Show(double value) => expected.Datatype == "FP32" ? $"{(float)value}" : $"{value}";
    }

    private static InvalidInputException Differs(InferenceTensor expected, string what) =>
        new(
            $"The exported model differs from the trained one: output '{expected.Name}' {what}. The model was not registered. Please report this error and include the run's configuration."
        );
}
