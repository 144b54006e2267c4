using OrleansMl.Contracts.Training.Diagnostics;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Diagnostics;

/// <summary>Finds inputs that are constant, or too large for gradient descent, in the training rows.</summary>
internal static class InputChecks
{
    private const int MaxNamed = 10;
    private const int ScaleRows = 200;

    /// <summary>Standardized values are about 1.</summary>
    private const double MaxMagnitude = 50;

    /// <summary>Returns at most one finding of each kind.</summary>
    public static IReadOnlyList<TrainingFinding> Run(TrainingPlan plan, SplitTable rows)
    {
        // An imported graph decides the scale of its inputs, and its masks and token types are often constant.
        if (plan.Model.Graph is not null)
            return [];

        var inputs = InputSlice.Of(plan.Model, rows);
        var constant = FindConstant(inputs, rows.Rows);
        constant.RemoveAll(input => plan.Model.IsExposure(input.Input));
        List<TrainingFinding> findings = [];
        if (constant.Count > 0 && rows.Rows > 1)
            findings.Add(
                new TrainingFinding
                {
                    Code = TrainingFindingCodes.ConstantInput,
                    Message =
                        $"{Subject(constant)} constant, so the model can learn nothing from {(constant.Count == 1 ? "it" : "them")}.",
                    Figure = $"the same value in all {rows.Rows:N0} training rows",
                    Advice =
                        "Check the query or job that fills the column, or remove the column from input_features.",
                }
            );

        if (!plan.Family.Traits.TakesGradientSteps)
            return findings;

        var large = inputs
            .Where(input => input.Input.Transform is NumberTransform or VectorTransform)
            .Select(input => (Input: input, Magnitude: Magnitude(input, rows.Rows)))
            .Where(input => input.Magnitude > MaxMagnitude)
            .ToList();
        if (large.Count > 0)
            findings.Add(
                new TrainingFinding
                {
                    Code = TrainingFindingCodes.UnscaledInput,
                    Message =
                        $"{Subject([.. large.Select(input => input.Input)])} not scaled, which makes gradient descent unstable.",
                    Figure =
                        $"mean magnitude up to {large.Max(input => input.Magnitude):G3}, where about 1 is expected",
                    Advice = "Set preprocessing: { scaling: standardize }.",
                }
            );
        return findings;
    }

    /// <summary>Reads the rows in order, as a table on disk requires, and stops once every input has varied.</summary>
    private static List<InputSlice> FindConstant(IReadOnlyList<InputSlice> inputs, int rows)
    {
        var candidates = inputs.Select(input => (Input: input, First: input.Read(0))).ToList();
        for (var row = 1; row < rows && candidates.Count > 0; row++)
        {
            for (var i = candidates.Count - 1; i >= 0; i--)
            {
                if (!candidates[i].Input.Matches(row, candidates[i].First))
                    candidates.RemoveAt(i);
            }
        }
        return candidates.ConvertAll(candidate => candidate.Input);
    }

    private static double Magnitude(InputSlice input, int rows)
    {
        var count = Math.Min(rows, ScaleRows);
        var sum = 0.0;
        for (var row = 0; row < count; row++)
        {
            for (var index = 0; index < input.Width; index++)
                sum += Math.Abs(input.Read(row, index));
        }
        return sum / count / input.Width;
    }

    private static string Subject(List<InputSlice> inputs)
    {
        var names = string.Join(
            ", ",
            inputs.Take(MaxNamed).Select(input => $"'{input.Input.Column}'")
        );
        var more = inputs.Count > MaxNamed ? $" and {inputs.Count - MaxNamed:N0} more" : "";
        return inputs.Count == 1 ? $"The input {names} is" : $"The inputs {names}{more} are";
    }
}
