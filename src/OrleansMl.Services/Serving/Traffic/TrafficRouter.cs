using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Models;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Traffic;

/// <summary>Routes requests by their traffic plan, counts outcomes and mirrors some to a shadow. Makes no remote calls and never blocks. Thread-safe.</summary>
public sealed class TrafficRouter(
    TrafficCounters counters,
    ShadowQueue shadows,
    ITrafficRandom random,
    PredictionIdSigner signer,
    TimeProvider time
)
{
    /// <summary>The experiment of predictions that were not randomized, whose outcomes would bias a comparison of versions.</summary>
    internal const long NoExperiment = 0;

    /// <summary>Chooses a request's version, and assigns a prediction ID if a traffic policy applies.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    /// <exception cref="ConflictException">The rows have different keys, which would choose different versions.</exception>
    public InferenceRoute Route(InferenceCall call, RouteSnapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        var model = snapshot.Model;
        if (
            snapshot.Traffic is not null
            && model.RowClasses?.Resolve(call.Reference) is { } earlier
        )
            return new(
                call,
                VersionReferences.Resolve(model, call.Reference),
                snapshot,
                IssueId(new(model.Name, earlier))
            )
            {
                IsForEarlierClass = true,
            };
        if (snapshot.Traffic is not { } plan || !plan.Governs(call.Reference))
            return new(call, VersionReferences.Resolve(model, call.Reference), snapshot);
        if (call.Key is KeyedSplit.MixedKeys && plan.KeyedArms is not null)
            throw new ConflictException(
                $"The traffic of model '{model.Name}' is split, so rows with different routing keys need separate requests."
            );
        var version = plan.Choose(call.Key, random) is { } chosen
            ? new ModelVersionId(model.Name, chosen)
            : VersionReferences.Resolve(model, call.Reference);
        return new(call, version, snapshot, IssueId(version, plan.Experiment, plan.CanaryStep));
    }

    /// <summary>Issues the ID of a prediction whose version the traffic policy did not choose.</summary>
    internal PredictionId IssueId(ModelVersionId version) =>
        IssueId(version, NoExperiment, canaryStep: null);

    /// <summary>Returns a start timestamp for <see cref="RecordSuccess"/>.</summary>
    public long Start() => time.GetTimestamp();

    /// <summary>Counts a successful request and mirrors it to the shadow.</summary>
    public void RecordSuccess(
        in InferenceRoute route,
        InferenceRequest request,
        InferenceResponse response,
        long started
    )
    {
        if (route.Prediction.IsNone || route.Snapshot.Traffic is not { } plan)
            return;
        var stage = Stage(route, plan);
        var seconds = time.GetElapsedTime(started).TotalSeconds;
        counters.Arm(stage, route.Version.Version).RecordSuccess(seconds);
        if (
            plan.Shadow is not { } shadow
            || shadow == route.Version.Version
            || (plan.ShadowShare < 1 && random.NextUnit() >= plan.ShadowShare)
        )
            return;
        var call = new ShadowCall(
            stage,
            route.Version.Version,
            new ModelVersionId(route.Version.Name, shadow),
            request,
            response,
            seconds,
            Bytes(request.Inputs) + Bytes(response.Outputs)
        );
        if (!shadows.TryAdd(call))
            counters
                .Shadow(stage, call.Version, shadow)
                .Add(tally => tally with { Dropped = tally.Dropped + 1 });
    }

    /// <summary>Counts a request that the response cache served.</summary>
    public void RecordCached(in InferenceRoute route)
    {
        if (!route.Prediction.IsNone && route.Snapshot.Traffic is { } plan)
            counters.Arm(Stage(route, plan), route.Version.Version).RecordCached();
    }

    /// <summary>Counts a failed request, unless the cause was a client error, too short a timeout or a disconnect.</summary>
    public void RecordFailure(in InferenceRoute route, InferenceRequest request, Exception error)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (
            error is InvalidInputException or OperationCanceledException
            || (
                error is UnavailableException { IsTimeout: true } && HasShortTimeout(route, request)
            )
            || route.Prediction.IsNone
            || route.Snapshot.Traffic is not { } plan
        )
            return;
        counters.Arm(Stage(route, plan), route.Version.Version).RecordFailure();
    }

    private PredictionId IssueId(ModelVersionId version, long experiment, int? canaryStep) =>
        signer.Issue(
            version.Name,
            new(
                version.Version,
                experiment,
                time.GetUtcNow().ToUnixTimeMilliseconds(),
                CanarySteps.Mark(canaryStep)
            )
        );

    // A hung version must be detected even if all callers set a timeout, as this project's clients do. A timeout of at least one second, or
    // the policy's default if that is shorter, is therefore treated like none.
    private static bool HasShortTimeout(in InferenceRoute route, InferenceRequest request)
    {
        const long Second = 1_000_000;
        var usual = route.Snapshot.Serving.Policy.Batching?.DefaultTimeoutMicroseconds ?? 0;
        return request.Parameters.TimeoutMicroseconds is var own and > 0
            && own < (usual == 0 ? Second : Math.Min(usual, Second));
    }

    private static TrafficStage Stage(in InferenceRoute route, TrafficPlan plan) =>
        new(route.Version.Name, plan.Experiment, plan.Step);

    private static long Bytes(IReadOnlyList<InferenceTensor> tensors)
    {
        var bytes = 0L;
        foreach (var tensor in tensors)
            bytes += tensor.Data.Length;
        return bytes;
    }
}
