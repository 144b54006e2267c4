using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Search;

namespace OrleansMl.Services.Flows;

/// <summary>
/// Of a model without a champion the newest version answers. In a flow that promotes, that would be the very version that is yet to be judged,
/// with none to beat: so the one before is made champion before the next is trained.
/// </summary>
public sealed class PromotionGatedModels(IGrainFactory grains)
{
    /// <summary>Whether a flow decides by a step which version answers.</summary>
    public static bool AreOf(FlowPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return plan.Steps.Any(step => step.Document.Do == PromoteWork.Kind);
    }

    /// <summary>Keeps callers with the version that they have, where a step is about to make a newer one.</summary>
    public async Task KeepAsync(string kind, StepCall call, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(call);
        if (await ModelOfAsync(kind, call.Document, stop) is { } model)
            await grains
                .GetGrain<IModelGrain>(model)
                .KeepChampionAsync(
                    "newer versions must now outperform this version to replace it",
                    call.By,
                    stop
                );
    }

    // What is wrong with a document, its step says.
    private async Task<string?> ModelOfAsync(string kind, string text, CancellationToken stop)
    {
        if (kind == TrainStep.Kind)
            return TrainingConfigParser.TryParse(text, out var config, out _) ? config.Model : null;
        if (
            kind != SearchWork.Kind
            || !Document.TryRead(
                text,
                new DocumentLimits(),
                (SearchDocument read, DocumentReading _) => read,
                out var ask,
                out _
            )
        )
            return null;
        var data = DatasetReference.Parse(SearchSubject.DatasetOf(ask));
        return
            await grains.GetGrain<IDatasetGrain>(data.Name).GetVersionAsync(data.Version, stop)
                is { } dataset
            ? SearchSubject.ModelOf(ask, dataset)
            : null;
    }
}
