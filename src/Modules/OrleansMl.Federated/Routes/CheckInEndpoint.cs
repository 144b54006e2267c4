using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Protocol;
using OrleansMl.Gateway;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Serving;

namespace OrleansMl.Federated.Routes;

/// <summary>Handles device check-ins, the most frequent request. The response content shared by a round's devices is serialized once.</summary>
internal sealed class CheckInEndpoint(
    DeviceCheckIns checkIns,
    DeviceTasks tasks,
    TimeProvider time,
    IOptions<GatewayOptions> options
)
{
    private const int MaxBytes = 64 * 1024;
    private const int InitialBufferSize = 1024;

    // Each round's shared JSON members, without braces, cached while the selector holds the round.
    private readonly ConditionalWeakTable<RoundPlan, byte[]> _shared = new();

    /// <summary>Handles <c>POST /fl/v1/check-in</c>.</summary>
    public async Task HandleAsync(HttpContext context)
    {
        var request = await RequestBodies.ReadJsonAsync<CheckInRequest>(
            context,
            Math.Min(MaxBytes, options.Value.MaxBodyBytes),
            areOthersPassedOver: true
        );
        var result = await checkIns.SelectAsync(request, DeviceCaller.CallOf(context));
        using var written = new PooledBufferWriter(InitialBufferSize);
        if (result.IsAccepted)
            WriteTask(written, result.Round, DeviceCaller.Of(context).Number);
        else
            WriteNone(written, result);
        var response = context.Response;
        response.ContentType = "application/json; charset=utf-8";
        response.Headers.CacheControl = "no-store";
        response.ContentLength = written.Written.Length;
        await response.Body.WriteAsync(written.Written, context.RequestAborted);
    }

    private void WriteTask(PooledBufferWriter into, RoundPlan round, long device)
    {
        Append(into, "{\"task\":\""u8);
        var task = tasks.Issue(round, device);
        // Letters, digits, '-' and '_': nothing to escape.
        into.Advance(System.Text.Encoding.ASCII.GetBytes(task, into.GetSpan(task.Length)));
        Append(into, "\","u8);
        Append(into, _shared.GetValue(round, Share));
        if (round.Plan.Secure is not null)
        {
            Append(into, ",\"group\":\""u8);
            // Only a job name and digits: nothing to escape.
            var group = SecureStepNames.GroupOf(round, device);
            into.Advance(System.Text.Encoding.ASCII.GetBytes(group, into.GetSpan(group.Length)));
            Append(into, "\""u8);
        }
        Append(into, ",\"remainingSeconds\":"u8);
        var left = Math.Max(0, (round.Deadline - time.GetUtcNow()).TotalSeconds);
        Math.Round(left, 3)
            .TryFormat(into.GetSpan(32), out var digits, "R", CultureInfo.InvariantCulture);
        into.Advance(digits);
        Append(into, "}"u8);
    }

    private static void WriteNone(PooledBufferWriter into, in SelectionResult answer)
    {
        using var json = new Utf8JsonWriter(into);
        json.WriteStartObject();
        json.WriteNull("task");
        json.WriteNumber("retryAfterSeconds", Math.Round(answer.RetryAfterSeconds, 3));
        json.WriteString("reason", answer.Reason);
        json.WriteEndObject();
    }

    private static byte[] Share(RoundPlan round)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(
            new CheckInResponse
            {
                Job = round.Job,
                Round = round.Round,
                Plan = round.Plan,
                Base = new BaseWeights { Sha256 = round.Base, Bytes = round.BaseBytes },
                Deadline = round.Deadline,
            },
            ContractsJson.Options
        );
        return json[1..^1];
    }

    private static void Append(PooledBufferWriter into, ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(into.GetSpan(bytes.Length));
        into.Advance(bytes.Length);
    }
}
