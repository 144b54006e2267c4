using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Core.Reports.Gradients;

/// <summary>How a worker differentiates a version's own ONNX file: an imported model, or one that was fine-tuned from it.</summary>
/// <param name="Plan">The report's columns as the graph's inputs, and one head without weights that reads the reported scores.</param>
/// <param name="Rows">A few rows, with only the model's features.</param>
/// <param name="Served">The serving engine's predictions for these rows, which the worker must reproduce.</param>
public sealed record AnalyzedGraph(ModelPlan Plan, ReportRows Rows, ReportPredictions Served)
{
    /// <summary>Returns the columns of some of the graph's inputs.</summary>
    public IReadOnlyList<string> ColumnsOf(Func<GraphInput, bool> matches)
    {
        var owners = Plan.Graph!.Inputs.SelectMany(input =>
            Enumerable.Repeat(input, input.Features)
        );
        return
        [
            .. Plan
                .Inputs.Zip(owners)
                .Where(pair => matches(pair.Second))
                .Select(pair => pair.First.Column),
        ];
    }
}
