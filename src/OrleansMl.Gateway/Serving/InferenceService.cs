using System.Net.Mime;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Gateway.Limits;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.Invocations;
using OrleansMl.Gateway.Serving.Json;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Serving;

/// <summary>Handles an inference request: route, parse, run, serialize.</summary>
internal sealed class InferenceService(
    ModelPredictor models,
    ModelSignatures signatures,
    IVersionPredictor predictor,
    RequestLimits limits
)
{
    /// <summary>Keeps a caller on one version of a split.</summary>
    public const string KeyHeader = "X-Request-Key";

    /// <summary>Marks a version number that a client library looked up for its user, who follows an alias.</summary>
    private const string ResolvedHeader = "X-Version-Resolved";

    private const int MaxKeyLength = 200;
    private const int InitialBufferSize = 4096;

    // A body of this size parses within half a millisecond; larger ones leave the I/O thread.
    private const int QuickBytes = 256 * 1024;

    // Rows of named values take far longer to parse than tensors.
    private const int QuickRowBytes = 16 * 1024;

    // An omitted input costs time but no bytes, so a short body of empty rows is slow to parse for a wide model.
    private const int QuickRowBytesTimesInputs = 64 * QuickRowBytes;

    // Outputs of this size take about as long to format as text.
    private const int QuickResponseBytes = 32 * 1024;

    /// <summary>Handles an Open Inference Protocol request.</summary>
    /// <param name="reference">A version or alias; empty to route by the model's traffic policy.</param>
    /// <param name="head">The length of the leading JSON; null if the whole body is JSON, 0 if there is none.</param>
    /// <param name="limit">The body size limit in bytes.</param>
    public async Task InferAsync(
        string model,
        string reference,
        int? head,
        long limit,
        HttpContext context
    )
    {
        var aborted = context.RequestAborted;
        var memory = new TensorMemory();
        ParsedInferenceRequest? parsed = null;
        InferenceResponse response;
        IReadOnlyList<string> labels;
        InferenceRoute? routed = null;
        var isRunning = false;
        try
        {
            var body = await InferenceBody.ReadAsync(context, head ?? 0, limit, memory);
            if (body.Length > QuickBytes)
                await LeaveSocketThread();
            if (head > body.Length)
                throw new InvalidInputException(
                    $"The header {InferenceResponder.HeaderLength} specifies {head} bytes of JSON, but the whole body has only {body.Length} bytes."
                );
            var isMedia = head is null && MediaBody.Matches(context.Request.ContentType, body.Span);
            if (isMedia)
                head = 0;

            var json = body[..(head ?? body.Length)];
            if (head != 0)
                parsed = InferenceRequestReader.Read(json.Span, body[json.Length..], memory);
            var route = await RouteAsync(model, reference, context);
            routed = route;
            var version = route.Version;
            var signature = await signatures.GetAsync(version, aborted);
            parsed ??= isMedia
                ? new(
                    new() { Inputs = MediaBody.Read(context.Request.ContentType, body, signature) },
                    [],
                    [],
                    IsOutputBinary: false
                )
                : RawInferenceRequest.Make(body, signature, memory);
            if (head != 0 && NumberTypes.Differ(parsed.Request.Inputs, signature))
                parsed = InferenceRequestReader.Read(
                    json.Span,
                    body[json.Length..],
                    memory,
                    signature
                );
            if (parsed.Missing.Count > 0)
                TensorElements.CheckMissing(signature, parsed.Missing);
            await signatures.CheckDatesAsync(version, parsed.Request, aborted);
            labels = await LabelsAsync(version, parsed.Outputs, aborted);
            await limits.ChargeAsync(context, route, parsed.Request, body.Length);
            isRunning = true;
            response = await PredictAsync(route, parsed.Request, context, aborted);
            PredictionHeaders.Set(response, context);
            // A sequence that began on an earlier version needs that version's labels.
            if (response.Version != version.Version)
                labels = await LabelsAsync(
                    new ModelVersionId(version.Name, response.Version),
                    parsed.Outputs,
                    aborted
                );
        }
        // A rejected request's memory is safe to release. A batch may still read an abandoned request's, so that is left to the GC.
        catch (Exception error) when (!isRunning || IsRejection(error))
        {
            memory.Release();
            if (
                !isRunning
                && error is InvalidInputException invalid
                && (routed ?? await FindRouteAsync(model, reference, context)) is { } rejected
            )
                RecordRejection(rejected, invalid, context);
            throw;
        }
        memory.Release();
        if (SizeOf(response) > QuickResponseBytes)
            await LeaveSocketThread();
        await InferenceResponder.SendAsync(context, response, parsed, labels);
    }

    /// <summary>Checks whether a failure guarantees that no batch still holds the request's tensors.</summary>
    public static bool IsRejection(Exception error) =>
        error
            is InvalidInputException
                or NotFoundException
                or OverloadedException
                or RequestException;

    /// <summary>Runs an already parsed request.</summary>
    /// <returns>The response, with outputs converted to classes where requested. The caller releases it.</returns>
    public async ValueTask<InferenceResponse> InferAsync(
        string model,
        string reference,
        InferenceRequest request,
        IReadOnlyList<RequestedOutput> outputs,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        var route = await RouteAsync(model, reference, context);
        try
        {
            await signatures.CheckDatesAsync(route.Version, request, cancellationToken);
        }
        catch (InvalidInputException error)
        {
            RecordRejection(route, error, context);
            throw;
        }
        var labels = await LabelsAsync(route.Version, outputs, cancellationToken);
        await limits.ChargeAsync(context, route, request, bytes: -1);
        var response = await PredictAsync(route, request, context, cancellationToken);
        if (response.Version != route.Version.Version)
            labels = await LabelsAsync(
                new ModelVersionId(route.Version.Name, response.Version),
                outputs,
                cancellationToken
            );
        return outputs.Any(output => output.Classes > 0)
            ? response with
            {
                Outputs =
                [
                    .. response.Outputs.Select(tensor =>
                        outputs.FirstOrDefault(output => output.Name == tensor.Name).Classes
                            is > 0
                                and var classes
                            ? TopClasses.Of(tensor, classes, labels)
                            : tensor
                    ),
                ],
            }
            : response;
    }

    public async Task PredictAsync(
        string model,
        string reference,
        ReadOnlyMemory<byte> body,
        int maxInstances,
        HttpContext context,
        InvocationFormat? format = null
    )
    {
        var route = await RouteAsync(model, reference, context);
        var signature = await signatures.GetAsync(route.Version, context.RequestAborted);
        var memory = new TensorMemory();
        ParsedInstances parsed;
        InferenceResponse response;
        var isRunning = false;
        try
        {
            var given = await signatures.OfCallersAsync(
                route.Version,
                route.Snapshot.Serving.Policy,
                context.RequestAborted
            );
            if (
                body.Length > QuickRowBytes
                || (long)body.Length * given.Inputs.Count > QuickRowBytesTimesInputs
            )
                await LeaveSocketThread();

            var instances = format?.ToInstances(body.Span, given) ?? body;
            parsed = MediaBody.Matches(context.Request.ContentType, body.Span)
                ? new ParsedInstances(
                    MediaBody.Read(context.Request.ContentType, body, given),
                    ExplainParameter.OfQuery(QueryReading.Text(context.Request, "explain")),
                    Unseen: []
                )
                : InstanceReader.Read(instances.Span, given, maxInstances, memory);
            var request = new InferenceRequest
            {
                Inputs = parsed.Inputs,
                Parameters = parsed.Explain is null
                    ? InferenceParameters.None
                    : new InferenceParameters { Explain = parsed.Explain },
                Memory = memory,
            };
            await limits.ChargeAsync(context, route, request, body.Length);
            isRunning = true;
            response = await PredictAsync(route, request, context, context.RequestAborted);
            PredictionHeaders.Set(response, context);
        }
        catch (InvalidInputException)
            when (!isRunning
                && format is null
                && RaggedInstances.Split(body, signature, maxInstances) is { } groups
            )
        {
            memory.Release();
            await PredictGroupsAsync(route, signature, groups, context);
            return;
        }
        // As with tensor requests, memory that a batch may still read is left to the GC.
        catch (Exception error) when (!isRunning || IsRejection(error))
        {
            memory.Release();
            if (!isRunning && error is InvalidInputException invalid)
                RecordRejection(route, invalid, context);
            throw;
        }
        memory.Release();
        if (SizeOf(response) > QuickResponseBytes)
            await LeaveSocketThread();

        // The response is buffered, so that a value that cannot be written gives an error instead of truncated JSON.
        using var json = new PooledBufferWriter(InitialBufferSize);
        try
        {
            if (format is null)
                PredictionWriter.Write(json, response, signature, parsed.Unseen);
            else
                format.Write(json, response, signature, parsed.Unseen);
        }
        finally
        {
            response.Release();
        }
        context.Response.ContentType = MediaTypeNames.Application.Json;
        context.Response.ContentLength = json.Written.Length;
        await context.Response.BodyWriter.WriteAsync(json.Written, context.RequestAborted);
    }

    /// <summary>Charges and runs a routed request, and sets the response's headers. The caller releases the response.</summary>
    public async ValueTask<InferenceResponse> RunAsync(
        InferenceRoute route,
        InferenceRequest request,
        long bodyBytes,
        HttpContext context
    )
    {
        await limits.ChargeAsync(context, route, request, bodyBytes);
        var response = await PredictAsync(route, request, context, context.RequestAborted);
        PredictionHeaders.Set(response, context);
        return response;
    }

    public async Task<(
        ModelVersionId Id,
        ModelSignature Signature,
        InferenceRoute Route
    )> DescribeAsync(string model, string reference, HttpContext context)
    {
        var route = await RouteAsync(model, reference, context);
        return (
            route.Version,
            await signatures.DescribeAsync(
                route.Version,
                route.Snapshot.Serving.Policy,
                context.RequestAborted
            ),
            route
        );
    }

    public async Task<ModelVersionId> LoadAsync(string model, string reference, HttpContext context)
    {
        var route = await RouteAsync(model, reference, context);
        await predictor.LoadAsync(route.Version, context.RequestAborted);
        return route.Version;
    }

    /// <param name="defaultKey">The routing key of a request without <see cref="KeyHeader"/>.</param>
    public ValueTask<InferenceRoute> RouteAsync(
        string model,
        string reference,
        HttpContext context,
        string? defaultKey = null
    ) =>
        ResourceName.IsValid(model)
            ? models.RouteAsync(
                new InferenceCall(
                    model,
                    reference,
                    Key(context) ?? defaultKey,
                    Caller.Name(context)
                )
                {
                    NamesVersion =
                        reference is [>= '0' and <= '9', ..]
                        && !context.Request.Headers.ContainsKey(ResolvedHeader),
                },
                context.RequestAborted
            )
            : throw RequestException.Invalid($"'{model}' is not a model name.");

    private void RecordRejection(
        in InferenceRoute route,
        InvalidInputException error,
        HttpContext context
    ) => models.RecordRejection(route with { Served = context.Feature<ServedCall>() }, error);

    // A tensor request is parsed before it is routed, so a malformed one may name no model that exists.
    private async ValueTask<InferenceRoute?> FindRouteAsync(
        string model,
        string reference,
        HttpContext context
    )
    {
        try
        {
            return await RouteAsync(model, reference, context);
        }
        catch (Exception error) when (IsRejection(error) || error is UnavailableException)
        {
            return null;
        }
    }

    // The response has no prediction ID, because an ID refers to the rows of a single call.
    private async Task PredictGroupsAsync(
        InferenceRoute route,
        ModelSignature signature,
        List<RaggedInstances> groups,
        HttpContext context
    )
    {
        await LeaveSocketThread();
        var given = await signatures.OfCallersAsync(
            route.Version,
            route.Snapshot.Serving.Policy,
            context.RequestAborted
        );
        List<JsonNode> responses = [];
        foreach (var (group, parsed) in groups.ConvertAll(group => (group, group.Read(given))))
        {
            var request = new InferenceRequest
            {
                Inputs = parsed.Inputs,
                Parameters = new InferenceParameters { Explain = parsed.Explain },
            };
            await limits.ChargeAsync(context, route, request, group.Body.Length);
            var response = await PredictAsync(route, request, context, context.RequestAborted);
            using var json = new PooledBufferWriter(InitialBufferSize);
            try
            {
                PredictionWriter.Write(
                    json,
                    response with
                    {
                        PredictionId = null,
                    },
                    signature,
                    parsed.Unseen
                );
            }
            finally
            {
                response.Release();
            }
            responses.Add(JsonNode.Parse(json.Written.Span)!);
        }

        context.Response.ContentType = MediaTypeNames.Application.Json;
        await context.Response.WriteAsync(
            RaggedInstances.Merge(groups, responses).ToJsonString(),
            context.RequestAborted
        );
    }

    // The key that keeps a caller on one version of a split.
    private static string? Key(HttpContext context)
    {
        var key = context.Request.Headers[KeyHeader].ToString();
        return key.Length <= MaxKeyLength
            ? key.Length == 0
                ? null
                : key
            : throw RequestException.Invalid(
                $"{KeyHeader}: expected at most {MaxKeyLength} characters, got {key.Length}."
            );
    }

    private static ConfiguredTaskAwaitable LeaveSocketThread() =>
        Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    private static long SizeOf(InferenceResponse response)
    {
        var size = 0L;
        for (var i = 0; i < response.Outputs.Count; i++)
            size += response.Outputs[i].Data.Length;
        return size;
    }

    private ValueTask<InferenceResponse> PredictAsync(
        in InferenceRoute route,
        InferenceRequest request,
        HttpContext context,
        CancellationToken cancellationToken
    ) =>
        models.PredictAsync(
            route with
            {
                Call = route.Call with { Grant = Caller.Of(context).Grant },
                Served = context.Feature<ServedCall>(),
            },
            request,
            cancellationToken
        );

    // Only classes need labels; most requests ask for none and need no signature.
    private ValueTask<IReadOnlyList<string>> LabelsAsync(
        ModelVersionId version,
        IReadOnlyList<RequestedOutput> outputs,
        CancellationToken cancellationToken
    )
    {
        for (var i = 0; i < outputs.Count; i++)
        {
            if (outputs[i].Classes > 0)
                return ReadLabelsAsync(version, outputs, cancellationToken);
        }
        return new([]);
    }

    private async ValueTask<IReadOnlyList<string>> ReadLabelsAsync(
        ModelVersionId version,
        IReadOnlyList<RequestedOutput> outputs,
        CancellationToken cancellationToken
    )
    {
        var signature = await signatures.GetAsync(version, cancellationToken);
        foreach (var output in outputs.Where(output => output.Classes > 0))
        {
            if (signature.Outputs.FirstOrDefault(o => o.Name == output.Name) is { } known)
                TopClasses.RequireScores(known.Name, known.Datatype, known.Shape.Count);
        }
        return signature.ClassLabels;
    }
}
