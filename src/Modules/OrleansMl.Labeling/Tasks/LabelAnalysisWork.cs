using OrleansMl.Contracts.Labeling;
using OrleansMl.Core.Work;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Votes;
using OrleansMl.Services.Work;

namespace OrleansMl.Labeling.Tasks;

/// <summary>Computes the votes that are not cached, and analyzes all of them.</summary>
public sealed class LabelAnalysisWork(
    Labelings labelings,
    LabelingVotes votes,
    LabelingAnalyzer analyzer
)
    : IWork<LabelAnalysisDocument, LabelingAnalysis>,
        IDerivedWork<LabelAnalysisDocument, LabelingAnalysis>
{
    /// <summary>The task's kind.</summary>
    public const string Kind = "label-analysis";

    public static WorkTraits Traits =>
        new()
        {
            KeepsRows = true,
            Title = "Analyze labeling",
            SubjectPage = "labelings/{subject}",
        };

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindInputsAsync(
        LabelAnalysisDocument document,
        CancellationToken cancellationToken
    )
    {
        var resolved = await labelings.ResolveAsync(document, [], cancellationToken);
        LabelingAnalyzer.RequireFunction(resolved, document.Function);
        return resolved.GetInputs();
    }

    /// <summary>An analysis is never reused: manual labels may have changed, and the expensive part, the votes, has its own cache.</summary>
    public Task<bool> IsReusableAsync(
        LabelingAnalysis result,
        CancellationToken cancellationToken
    ) => Task.FromResult(false);

    /// <inheritdoc/>
    public async Task<LabelingAnalysis> RunAsync(
        WorkContext<LabelAnalysisDocument, LabelingAnalysis> work,
        CancellationToken stop
    )
    {
        var document = work.Document;
        var resolved = await labelings.ResolveAsync(document, work.MadeOf, stop);

        var all = await votes.GetAsync(
            resolved,
            (done, total) => work.ReportAsync(done, total, "votes"),
            stop
        );
        return await analyzer.AnalyzeAsync(
            resolved,
            all,
            document.Examples,
            document.Function,
            stop
        );
    }
}
