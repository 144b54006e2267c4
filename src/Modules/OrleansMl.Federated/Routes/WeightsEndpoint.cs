using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using OrleansMl.Core.Artifacts;
using OrleansMl.Federated.Protocol;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Federated.Routes;

/// <summary>Serves the plan and weights of a device's task.</summary>
internal sealed class WeightsEndpoint(
    DeviceTasks tasks,
    ILocalArtifacts artifacts,
    WeightsDeltas deltas,
    FederatedMetrics metrics
)
{
    /// <summary>The content type of a <see cref="OrleansMl.Updates.Codecs.WeightsDelta"/> response.</summary>
    public const string DeltaType = "application/vnd.oml.delta";

    /// <summary>Handles <c>GET …/plan</c>.</summary>
    public async Task<IResult> PlanAsync(string task, HttpContext context)
    {
        var call = DeviceCaller.CallOf(context);
        var round = await tasks.RequireRoundAsync(tasks.Require(task, call), call);
        var tag = new EntityTagHeaderValue($"\"{round.Plan.Revision}\"");
        context.Response.Headers.ETag = tag.ToString();
        context.Response.Headers.CacheControl = "private, no-cache";
        return context.Request.GetTypedHeaders().IfNoneMatch.Any(shown => shown.Compare(tag, false))
            ? Results.StatusCode(StatusCodes.Status304NotModified)
            : JsonResults.Of(round.Plan);
    }

    /// <summary>Handles <c>GET …/weights</c> with the full file or a delta from the device's weights. Both support range and conditional requests.</summary>
    public async Task<IResult> WeightsAsync(string task, HttpContext context)
    {
        var round = await tasks.RequireBaseAsync(task, DeviceCaller.CallOf(context));
        var device = DeviceCaller.Of(context).Number;
        // On completion, the length of the file, delta or range is known. Aborted downloads are not counted.
        context.Response.OnCompleted(() =>
        {
            if (
                !context.RequestAborted.IsCancellationRequested
                && context.Response.ContentLength is > 0 and var bytes
            )
                metrics.Sent(round, device, bytes);
            return Task.CompletedTask;
        });
        if (
            context.Request.Query.TryGetValue("from", out var from)
            && await deltas.FindAsync(round, from.ToString(), context.RequestAborted) is { } delta
            && delta.TryOpen() is { } file
        )
        {
            context.Response.Headers.CacheControl = "private, no-cache";
            return Results.Stream(
                file,
                DeltaType,
                entityTag: new EntityTagHeaderValue($"\"{delta.Content.Hex}\""),
                enableRangeProcessing: true
            );
        }
        return await ArtifactDownload.SendAsync(round.Base, fileName: null, artifacts, context);
    }
}
