using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using OrleansMl.Core.Artifacts;
using OrleansMl.Gateway.Models;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Federated;

/// <summary>What a device needs for its task beside the check-in's answer.</summary>
internal sealed class WeightsEndpoint(
    DeviceTasks tasks,
    ILocalArtifacts artifacts,
    WeightsDeltas deltas,
    FederatedMetrics metrics
)
{
    /// <summary>The type of an answer that is a difference: <see cref="Updates.Codecs.WeightsDelta"/>.</summary>
    public const string DeltaType = "application/vnd.oml.delta";

    /// <summary>Answers <c>GET …/plan</c>.</summary>
    public async Task<IResult> PlanAsync(string task, HttpContext context)
    {
        var round = await tasks.RequireRoundAsync(tasks.Require(task, context), context);
        var tag = new EntityTagHeaderValue($"\"{round.Plan.Revision}\"");
        context.Response.Headers.ETag = tag.ToString();
        context.Response.Headers.CacheControl = "private, no-cache";
        return context.Request.GetTypedHeaders().IfNoneMatch.Any(shown => shown.Compare(tag, false))
            ? Results.StatusCode(StatusCodes.Status304NotModified)
            : JsonResults.Of(round.Plan);
    }

    /// <summary>Answers <c>GET …/weights</c>: the whole file, or the difference from the one that the device has; of either what the request's range and conditions ask for.</summary>
    public async Task<IResult> WeightsAsync(string task, HttpContext context)
    {
        var round = await tasks.RequireBaseAsync(task, context);
        var device = DeviceCaller.Of(context).Number;
        // By then its length is known: that of the file, the difference or the range. What broke off is not counted.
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
