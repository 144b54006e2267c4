using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Services.Serving.Pipelines;

/// <summary>
/// Runs pipeline versions and delegates all others. A pipeline runs entirely on one serving silo, with each step going through
/// <see cref="ModelPredictor"/>, so its models' traffic policies and observers apply. Thread-safe.
/// </summary>
public sealed class PipelinePredictor(
    IVersionPredictor models,
    ILocalPredictor local,
    PipelinePlans plans,
    Lazy<ModelPredictor> inner,
    TimeProvider time,
    IProjects projects,
    ServingCounters? counters = null
) : IVersionPredictor
{
    /// <inheritdoc/>
    public ValueTask<InferenceResponse> PredictAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) =>
        // A non-serving silo forwards the entire request.
        !local.Available || plans.IsPlainModel(version)
            ? models.PredictAsync(version, request, cancellationToken)
            : PlanAndPredictAsync(version, request, cancellationToken);

    /// <summary>Runs a pipeline or a plain model on this serving silo.</summary>
    public async ValueTask<InferenceResponse> PredictHereAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(request);
        if (await plans.GetStepsAsync(version, cancellationToken) is not { Plan: var plan } steps)
            return await local.PredictAsync(version, request, cancellationToken);
        if (projects.Any)
            projects.Require(version.Name, plan.Document.GetUses());

        var inputs = TensorValidation.Check(version, plan.Signature, request);
        var run = new PipelineRun(steps, inner.Value, time, request, (int)inputs[0].Shape[0]);
        var outputs = await RunCountedAsync(version, run, inputs, cancellationToken);
        // An output may alias an input's memory.
        request.Memory?.Hold();
        return new InferenceResponse
        {
            Model = version.Name,
            Version = version.Version,
            Id = request.Id,
            Outputs = outputs,
            Memory = request.Memory,
        };
    }

    /// <inheritdoc/>
    public async ValueTask LoadAsync(ModelVersionId version, CancellationToken cancellationToken)
    {
        if (await plans.GetStepsAsync(version, cancellationToken) is not { Plan: var plan } steps)
        {
            await models.LoadAsync(version, cancellationToken);
            return;
        }
        foreach (var model in plan.Document.Models)
        {
            var route = await steps.RouteAsync(model, inner.Value, cancellationToken);
            await models.LoadAsync(route.Version, cancellationToken);
        }
    }

    // A plain model goes through the cluster's predictor, because it may need another silo's GPU.
    private async ValueTask<InferenceResponse> PlanAndPredictAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) =>
        await plans.GetAsync(version, cancellationToken) is null
            ? await models.PredictAsync(version, request, cancellationToken)
            : await PredictHereAsync(version, request, cancellationToken);

    // A pipeline has no batcher, which counts the requests of other models.
    private async ValueTask<IReadOnlyList<InferenceTensor>> RunCountedAsync(
        ModelVersionId version,
        PipelineRun run,
        IReadOnlyList<InferenceTensor> inputs,
        CancellationToken cancellationToken
    )
    {
        var started = time.GetTimestamp();
        try
        {
            var outputs = await run.RunAsync(inputs, cancellationToken);
            counters?.Of(version).RecordSuccess(0, time.GetTimestamp() - started);
            return outputs;
        }
        catch (Exception error)
            when (error is not (InvalidInputException or OperationCanceledException))
        {
            counters?.Of(version).RecordFailure(time.GetTimestamp() - started);
            throw;
        }
    }
}
