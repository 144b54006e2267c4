using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Services.Serving.Stages;

/// <summary>Chooses the stages of a version under a serving policy, and caches them in the route's snapshot. Thread-safe.</summary>
public sealed class RequestStages(
    ModelSignatures signatures,
    TaskRuntimes tasks,
    Lazy<IInputFeatures>? features = null
)
{
    /// <summary>Returns whether a request is known to need no stage. This allocates nothing.</summary>
    internal static bool CanSkip(in InferenceRoute route, InferenceRequest request)
    {
        if (!route.Snapshot.Stages.TryGetValue(route.Version.Version, out var stages))
            return false;

        foreach (var stage in stages)
        {
            if (stage.IsNeeded(request))
                return false;
        }
        return true;
    }

    /// <summary>Returns the stages that a request needs, in the order in which they run.</summary>
    /// <exception cref="Contracts.NotFoundException">No such version.</exception>
    internal async ValueTask<IRequestStage[]> FindAsync(
        PreparedCall call,
        CancellationToken cancellationToken
    )
    {
        var (route, request) = call;
        if (!route.Snapshot.Stages.TryGetValue(route.Version.Version, out var stages))
            stages = await CreateAsync(route.Snapshot, route.Version, cancellationToken);
        return CanSkip(route, request) ? [] : stages;
    }

    private async ValueTask<IRequestStage[]> CreateAsync(
        RouteSnapshot snapshot,
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var policy = snapshot.Serving.Policy;
        var signature = await signatures.GetAsync(version, cancellationToken);
        var task = TaskRegistry.Of(signature);

        // Personal data is protected first, because later stages store it and look it up.
        List<IRequestStage> stages = [];
        if (
            await signatures.FindProtectionAsync(version, policy.Retraining, cancellationToken) is
            { } protection
        )
            stages.Add(new ProtectionStage(protection));
        if (policy.Retraining is { } retraining && task.Supports(TaskCapability.RowSamples))
            stages.Add(new KeptColumnsStage(signature, retraining, signatures, features));
        if (signature.Inputs.Any(input => input.Kind is ColumnKind.ImageFile))
            stages.Add(new Base64ImagesStage(signature));
        if (features is not null && signature.Inputs.Any(input => input.Feature is not null))
            stages.Add(new FeatureLookupStage(signature, signatures, features.Value));
        if (tasks.Of(task).CreateStage(signature, policy) is { } own)
            stages.Add(own);

        return snapshot.Stages[version.Version] = [.. stages];
    }
}
