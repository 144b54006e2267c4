using OrleansMl.Contracts;
using OrleansMl.Core.Explanations;
using OrleansMl.Core.Explanations.Scores;
using OrleansMl.Core.Reports.Tasks;

namespace OrleansMl.Core.Reports.Explanations;

/// <summary>Explains any model from its predictions: feature importance, SHAP values and partial dependence.</summary>
/// <param name="readers">Reads the trees or the linear layer of a model file, for exact SHAP values.</param>
public sealed class InterpretabilitySection(IEnumerable<IScoreLayerReader> readers) : IReportSection
{
    /// <inheritdoc/>
    public string Name => ReportSections.Interpretability;

    /// <inheritdoc/>
    public void WriteTask(ReportContext context, SectionWriter section)
    {
        TaskImportance.Write(context.Task!, section);
        section.Skip("SHAP values and partial dependence", context.TaskObstacle);
    }

    /// <inheritdoc/>
    public void Write(ReportContext context, SectionWriter section)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(section);
        var element = ExplainedClass.Of(context);
        if (context.Splitter.HasEncoders)
        {
            new OcclusionExamples(context, element).Write(section);
            if (context.Features is [var only])
            {
                section.Skip(
                    "feature importance and partial dependence",
                    $"'{only.Name}' is the model's only input"
                );
                return;
            }
        }

        var sample = new ExplainedSample(context);
        if (!sample.Served.All(row => row.All(double.IsFinite)))
        {
            section.Skip("feature importance", "the model predicts NaN or infinity for some rows");
            return;
        }
        if (Explain(context, sample, element) is not var (problem, shap))
        {
            section.Skip(
                "feature importance",
                $"the model is too slow to sample SHAP values for {sample.Names.Count:N0} features"
            );
            return;
        }

        var summary = new ShapSummary(context, sample, problem, shap);
        summary.Describe(section);
        if (sample.Table.Patches is not null)
        {
            summary.AddPatches(section);
            return;
        }

        var importance = new FeatureImportance(context, sample, shap.MeanAbsolute());
        importance.Write(section);
        summary.AddBeeswarm(section, importance.Ranking);
        // Exact SHAP values need no predictions, which leaves more for partial dependence.
        var budget = context.PredictionBudget / (shap.Method == ShapValues.Sampled ? 4 : 2);
        PartialDependence.Write(context, sample, importance.Ranking, element, budget, section);
    }

    private (ShapProblem Problem, ShapValues Values)? Explain(
        ReportContext context,
        ExplainedSample sample,
        int? element
    )
    {
        if (element >= sample.Served[0].Length)
            throw new InvalidInputException(
                $"explained_class: the model does not predict the class '{context.Classes[element.Value]}'."
            );

        var problem = sample.Problem(context.IsFull ? 2_000 : 300, int.MaxValue, element);
        var maxSteps = context.IsFull ? 1_000_000_000 : 20_000_000;
        return ExactShap.Compute(ReadLayers(context), problem, maxSteps, context.Stop) is { } exact
            ? (problem, exact)
            : Sample(context, sample, element);
    }

    private IReadOnlyList<SplitModel> ReadLayers(ReportContext context)
    {
        if (context.Splitter.HasEncoders || readers.FirstOrDefault() is not { } reader)
            return [];

        var signature = context.Version.Signature;
        using var onnx = context.OpenOnnx();
        return reader.Read(onnx, signature, signature.ProbabilitiesOutput ?? context.Output);
    }

    /// <summary>Divides the budget so that there are about four explained rows for each background row.</summary>
    private static (ShapProblem, ShapValues)? Sample(
        ReportContext context,
        ExplainedSample sample,
        int? element
    )
    {
        const int Orders = 2;
        var isImage = sample.Table.Patches is not null;
        var budget = context.PredictionBudget / (isImage ? 8 : 3);
        var perPair = SampledShap.CostPerRow(sample.Names.Count, 1, Orders);
        if (perPair > budget)
            return null;

        var pairs = (int)(budget / perPair);
        var background = Math.Clamp((int)Math.Sqrt(pairs / 4.0), 1, context.IsFull ? 50 : 20);
        var rows = Math.Min(pairs / background, context.IsFull ? 1_000 : 200);
        var problem = sample.Problem(rows, background, element);
        return (
            problem,
            new SampledShap(problem, sample.Predict, sample.BatchRows).Compute(Orders, context.Seed)
        );
    }
}
