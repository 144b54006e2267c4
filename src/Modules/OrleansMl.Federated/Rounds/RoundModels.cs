using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Submission;
using OrleansMl.Federated.Updates;

namespace OrleansMl.Federated.Rounds;

/// <summary>Builds and evaluates model files from a round's new weights, and stores those that may become versions.</summary>
internal sealed class RoundModels(
    RoundFiles files,
    StartModel models,
    RoundEvaluation evaluation,
    IProjects projects
)
{
    /// <summary>Adds the requested model files, per-model weights and scores to a round's result.</summary>
    /// <param name="result">The result, containing only the new weights.</param>
    /// <param name="request">The request, for a round that is due for registration or evaluation.</param>
    /// <param name="weights">The path of the next weights.</param>
    /// <param name="folder">The scratch directory.</param>
    public async Task<CombinedRound> AddAsync(
        CombinedRound result,
        CombineRound request,
        RoundForm form,
        string weights,
        RoundFolder folder,
        CancellationToken cancellationToken
    )
    {
        // A share may have been revoked since the job was submitted.
        projects.Require(request.Spec.Name, ResourceUses.Of(request.Spec));

        var made = new List<ClusterModel>();
        for (var cluster = 0; cluster < form.Clusters; cluster++)
            made.Add(await MakeAsync(request, form, weights, cluster, folder, cancellationToken));
        var best = await FindBestAsync(request, made, cancellationToken);
        return result with
        {
            Onnx = made[0].Onnx,
            Weights = made[0].Weights,
            Evaluations = best.Evaluations,
            Clusters = made.Count > 1 ? made : [],
        };
    }

    private async Task<ClusterModel> MakeAsync(
        CombineRound request,
        RoundForm form,
        string weights,
        int cluster,
        RoundFolder folder,
        CancellationToken cancellationToken
    )
    {
        var start = await models.FindAsync(request.Start, request.Template, cancellationToken);
        var own = weights;
        // Strip the tensors that only the job's devices need.
        if (form.Strategy.Sums > 1 || form.Clusters > 1)
        {
            own = folder.File($"weights-{cluster}.safetensors");
            await DedicatedThread.RunAsync(
                () =>
                {
                    WeightsFile.WriteModel(weights, own, cluster);
                    return true;
                },
                cancellationToken
            );
        }
        var model = folder.File($"model-{cluster}.onnx");
        own = await models.WriteAsync(
            start,
            request.Template,
            own,
            form.ModelLayout,
            model,
            cancellationToken
        );
        IReadOnlyList<Evaluation> scores =
            request.Evaluate && request.Spec.Evaluation is { Dataset: not null } central
                ? [await evaluation.ScoreAsync(start, model, central, cancellationToken)]
                : [];
        return new ClusterModel
        {
            Onnx = request.Register
                ? (await files.PutModelAsync(model, cancellationToken)).Id
                : null,
            Weights =
                request.Register && own != weights
                    ? (await files.PutAsync(own, cancellationToken)).Id
                    : null,
            Evaluations = scores,
        };
    }

    /// <summary>Returns the model with the lowest loss on the central dataset, or the first if they were not evaluated.</summary>
    private async Task<ClusterModel> FindBestAsync(
        CombineRound request,
        List<ClusterModel> made,
        CancellationToken cancellationToken
    )
    {
        if (made.Count == 1 || made[0].Evaluations.Count == 0)
            return made[0];
        var start = await models.FindAsync(request.Start, request.Template, cancellationToken);
        var losses = await evaluation.FindLossesAsync(
            start,
            [.. made.Select(static model => model.Evaluations[0])],
            request.Spec.Evaluation!,
            cancellationToken
        );
        return made.Zip(losses).MinBy(static pair => pair.Second).First;
    }
}
