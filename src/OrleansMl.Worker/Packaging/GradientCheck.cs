using OrleansMl.Contracts.Federated;
using OrleansMl.Engines.Torch.Export;
using Step = System.Func<
    System.Collections.Generic.IReadOnlyList<OrleansMl.Engines.Torch.Export.NamedParameter>,
    System.Collections.Generic.Dictionary<string, float[]>
>;

namespace OrleansMl.Worker.Packaging;

/// <summary>Compares a training graph's outputs with LibTorch's, tensor by tensor.</summary>
internal static class GradientCheck
{
    /// <summary>The largest error, as a fraction of a tensor's norm.</summary>
    private const double Tolerance = 1e-3;

    /// <summary>Some gradients are zero except for rounding, such as that of a bias before a normalization. Their error is relative to the largest gradient.</summary>
    private const double RoundingFloor = 1e-6;

    /// <summary>A relative change of the weights that is as small as the differences between two runtimes' kernels.</summary>
    private const float Rounding = 2e-6f;

    /// <summary>How many times the effect of that change an error may be.</summary>
    private const double SensitivityFactor = 10;

    /// <summary>A value next to a kink of ReLU or max pooling may fall on either side. That is chance, whereas a wrong rule fails at every point.</summary>
    private const int Points = 4;

    /// <summary>Runs the comparison at a few points near the initial weights, until every output has agreed once.</summary>
    /// <param name="weights">The initial parameters and statistics.</param>
    /// <param name="reference">Runs a step in LibTorch.</param>
    /// <param name="graph">Runs the training graph without dropout.</param>
    /// <exception cref="InvalidDataException">An output differs. The message is a clause about the model.</exception>
    public static void Run(IReadOnlyList<NamedParameter> weights, Step reference, Step graph)
    {
        var random = new Random(0);
        Dictionary<string, double>? errors = null;
        for (var point = 0; point < Points && errors is not { Count: 0 }; point++)
        {
            var values = weights.Select(weight => Move(weight, random)).ToList();
            var expected = reference(values);
            if (!expected.Values.All(tensor => Array.TrueForAll(tensor, float.IsFinite)))
                throw new InvalidDataException(
                    "its loss or gradients are NaN or infinite for synthetic examples, so its training graph cannot be verified"
                );

            var nearby = new Lazy<Dictionary<string, float[]>>(() =>
                reference(values.ConvertAll(weight => Scale(weight, Rounding, random)))
            );
            errors = FindErrors(
                errors?.Keys ?? (IEnumerable<string>)expected.Keys,
                expected,
                graph(values),
                nearby
            );
        }

        if (errors!.Count == 0)
            return;

        var (name, error) = errors.MaxBy(each => each.Value);
        throw new InvalidDataException(
            $"its training graph and the training engine compute different values for '{name}' (relative error {error:G2}, expected at most {Tolerance}). Please report this error and include the ONNX file"
        );
    }

    /// <summary>Returns the relative errors that rounding does not explain.</summary>
    private static Dictionary<string, double> FindErrors(
        IEnumerable<string> names,
        Dictionary<string, float[]> expected,
        Dictionary<string, float[]> actual,
        Lazy<Dictionary<string, float[]>> nearby
    )
    {
        var floor =
            RoundingFloor
            * expected
                .Where(output =>
                    output.Key.StartsWith(DeviceManifest.GradientPrefix, StringComparison.Ordinal)
                )
                .Max(output => Norm(output.Value));
        Dictionary<string, double> errors = [];
        foreach (var name in names)
        {
            var error = Distance(expected[name], actual[name]);
            var norm = Norm(expected[name]);
            var agrees =
                error <= (Tolerance * norm) + floor
                || error <= SensitivityFactor * Distance(expected[name], nearby.Value[name]);
            if (!agrees)
                errors[name] = error / norm;
        }

        return errors;
    }

    // A tensor of zeros, such as an adapter's second factor, would make the gradients before it zero, whether their rules are right or not.
    private static NamedParameter Move(NamedParameter weight, Random random) =>
        weight.Values.Span.ContainsAnyExcept(0f)
            ? Scale(weight, 0.01f, random)
            : weight with
            {
                Values = Array.ConvertAll(weight.Values.ToArray(), _ =>
                    0.02f * random.NextSingle()
                ),
            };

    private static NamedParameter Scale(NamedParameter weight, float change, Random random) =>
        weight with
        {
            Values = Array.ConvertAll(weight.Values.ToArray(), value =>
                value * (1 + (change * ((2 * random.NextSingle()) - 1)))
            ),
        };

    private static double Norm(float[] values) =>
        Math.Sqrt(values.Sum(value => (double)value * value));

    private static double Distance(float[] left, float[] right) =>
        left.Length == right.Length
            ? Math.Sqrt(left.Zip(right, (a, b) => (double)(a - b) * (a - b)).Sum())
            : double.PositiveInfinity;
}
