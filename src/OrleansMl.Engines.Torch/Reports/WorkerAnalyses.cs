using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Reports.Membership;
using OrleansMl.Core.Reports.Robustness;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Reports.Explanations;
using OrleansMl.Engines.Torch.Reports.Membership;
using OrleansMl.Engines.Torch.Reports.Robustness;

namespace OrleansMl.Engines.Torch.Reports;

/// <summary>The analyses that the sections of a model report can run in a worker.</summary>
internal static class WorkerAnalyses
{
    /// <summary>Runs the job's analysis and writes its result.</summary>
    public static AnalysisOutcome Run(AnalysisJob analysis, AnalysisContext context)
    {
        if (!All().TryGetValue(analysis.Name, out var run))
            throw new InvalidInputException(
                $"This worker does not support the analysis '{analysis.Name}'. Install the same release on all silos."
            );

        Directory.CreateDirectory(analysis.ScratchDirectory);
        var path = Path.Combine(analysis.ScratchDirectory, "result.json");
        using var request = File.OpenRead(analysis.RequestPath);
        using var result = File.Create(path);
        run(context, request, result);
        return new AnalysisOutcome(path);
    }

    private static Dictionary<string, Action<AnalysisContext, Stream, Stream>> All()
    {
        Dictionary<string, Action<AnalysisContext, Stream, Stream>> all = [];

        // Debugging

        // Interpretability
        all[GradientRequest.Analysis] = Of<GradientRequest, GradientResult>(GradientAnalysis.Run);

        // Robustness
        all[GradientAttackRequest.Analysis] = Of<GradientAttackRequest, GradientAttackResult>(
            GradientAttackAnalysis.Run
        );

        // Privacy
        all[ShadowRequest.Analysis] = Of<ShadowRequest, ShadowResult>(ShadowModels.Run);

        return all;
    }

    /// <summary>Wraps an analysis so that it reads and writes JSON.</summary>
    internal static Action<AnalysisContext, Stream, Stream> Of<TRequest, TResult>(
        Func<AnalysisContext, TRequest, TResult> analysis
    ) =>
        (context, request, result) =>
            JsonSerializer.Serialize(
                result,
                analysis(
                    context,
                    JsonSerializer.Deserialize<TRequest>(request, ContractsJson.Options)!
                ),
                ContractsJson.Options
            );
}
