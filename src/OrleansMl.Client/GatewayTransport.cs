using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;
using OrleansMl.Client.Endpoints;
using OrleansMl.Contracts;
using Polly;
using Polly.Timeout;

namespace OrleansMl.Client;

/// <summary>
/// Sends calls to a cluster. Each call passes through a total timeout, a retry strategy and a timeout per attempt, in that order. A retry
/// goes to the next endpoint immediately, or waits with jittered exponential back-off. Instances are thread-safe.
/// </summary>
internal sealed class GatewayTransport : IDisposable
{
    // What the first attempt of a transfer of known size may take. A gateway holds an update for up to 20 s while it is committed.
    private const double TransferSeconds = 30;
    private const double TransferBytesPerSecond = 10_000;

    private static readonly ResiliencePropertyKey<GatewayCallState> StateKey = new("oml.call");

    private readonly OrleansMlClientOptions _options;
    private readonly EndpointDirectory _endpoints;
    private readonly HttpClient _http;
    private readonly Retries _retries;
    private readonly ResiliencePipeline<HttpResponseMessage> _pipeline;

    public GatewayTransport(OrleansMlClientOptions options)
    {
        options.Validate();
        _options = options;
        _retries = new Retries(options);
        _http = new HttpClient(
            options.MessageHandler ?? options.NewHandler(DecompressionMethods.All),
            disposeHandler: options.MessageHandler is null
        )
        {
            // The pipeline enforces timeouts using the injected clock.
            Timeout = System.Threading.Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = options.MaxResponseBytes,
        };
        _http.DefaultRequestHeaders.UserAgent.Add(
            new ProductInfoHeaderValue(
                "OrleansMl.Client",
                typeof(GatewayTransport).Assembly.GetName().Version?.ToString(3)
            )
        );
        _endpoints = new EndpointDirectory(
            options.Endpoints,
            options.Source(_http, isGrpc: false),
            options.DiscoveryInterval,
            options.TimeProvider,
            options.LoggerFactory.CreateLogger<EndpointDirectory>()
        );
        _pipeline = BuildPipeline();
    }

    public OrleansMlClientOptions Options => _options;

    public EndpointDirectory Endpoints => _endpoints;

    public Retries Retries => _retries;

    public void Dispose()
    {
        _endpoints.Dispose();
        _http.Dispose();
    }

    /// <summary>Starts building a request path.</summary>
    public GatewayPath At(string root) => new(this, root);

    /// <summary>Sends a call and reads the JSON of its response.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<T> SendAsync<T>(GatewayCall call, CancellationToken cancellationToken) =>
        SendAsync(call, ResponseJson.Options.GetTypeInfo<T>(), cancellationToken);

    /// <summary>Sends a call and reads the JSON of its response without reflection.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public async Task<T> SendAsync<T>(
        GatewayCall call,
        JsonTypeInfo<T> type,
        CancellationToken cancellationToken
    )
    {
        using var response = await SendAsync(call, needsBody: true, cancellationToken);
        try
        {
            return await JsonSerializer.DeserializeAsync<T>(
                await response.Content.ReadAsStreamAsync(cancellationToken),
                type,
                cancellationToken
            ) ?? throw new JsonException("the body is null");
        }
        catch (JsonException e)
        {
            throw new OrleansMlException(
                response.StatusCode,
                OrleansMlErrorCodes.UnexpectedAnswer,
                $"{call} returned a body that can't be read as {typeof(T).Name}: {e.Message}",
                innerException: e
            );
        }
    }

    /// <summary>Sends a call and returns its successful response, or throws.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<HttpResponseMessage> SendAsync(
        GatewayCall call,
        CancellationToken cancellationToken
    ) => SendAsync(call, needsBody: false, cancellationToken);

    private async Task<HttpResponseMessage> SendAsync(
        GatewayCall call,
        bool needsBody,
        CancellationToken cancellationToken
    )
    {
        using var span = OrleansMlTelemetry.Source.HasListeners()
            ? OrleansMlTelemetry.Source.StartActivity(call.SpanName, ActivityKind.Client)
            : null;
        var state = new GatewayCallState(call, cancellationToken);
        try
        {
            var response = await ReceiveAsync(state, needsBody, cancellationToken);
            OrleansMlTelemetry.SetOutcome(span, "ok", state.Tries);
            return response;
        }
        catch (Exception error) when (error is OrleansMlException or OperationCanceledException)
        {
            OrleansMlTelemetry.SetOutcome(
                span,
                (error as OrleansMlException)?.Code ?? "cancelled",
                state.Tries
            );
            throw;
        }
    }

    private async Task<HttpResponseMessage> ReceiveAsync(
        GatewayCallState state,
        bool needsBody,
        CancellationToken cancellationToken
    )
    {
        var call = state.Call;
        var response = await ExecuteAsync(state, cancellationToken);
        if (response.IsSuccessStatusCode)
            return response;
        using (response)
        {
            // Assume that an earlier attempt deleted the resource and its response was lost.
            if (
                call.Method == HttpMethod.Delete
                && response.StatusCode == HttpStatusCode.NotFound
                && state.MayHaveExecuted
                && !needsBody
            )
                return new HttpResponseMessage(HttpStatusCode.NoContent);
            throw await GatewayFailure.ReadAsync(
                call,
                response,
                _options.TimeProvider,
                cancellationToken
            );
        }
    }

    /// <summary>Returns the delay before retry number <paramref name="retry"/> of an operation outside the pipeline, such as a stream.</summary>
    public TimeSpan Backoff(int retry)
    {
        var median = _options.RetryDelay.TotalMilliseconds * Math.Pow(2, Math.Min(retry, 30));
        return TimeSpan.FromMilliseconds(
            Math.Min(median, _options.MaxRetryDelay.TotalMilliseconds)
                * (0.5 + _retries.NextRandom())
        );
    }

    private async Task<HttpResponseMessage> ExecuteAsync(
        GatewayCallState state,
        CancellationToken cancellationToken
    )
    {
        var context = ResilienceContextPool.Shared.Get(cancellationToken);
        context.Properties.Set(StateKey, state);
        try
        {
            return await _pipeline.ExecuteAsync(
                static (c, self) => self.TryAsync(c),
                context,
                this
            );
        }
        catch (TimeoutRejectedException e)
        {
            throw new OrleansMlException(
                null,
                OrleansMlErrorCodes.Timeout,
                $"{state.Call} timed out after {Retries.Count(state.Tries)}: {state.LastFailure}. The request may have been executed. If you retry, use the same ID as in this request, so that the change is not applied twice.",
                innerException: e
            );
        }
        catch (HttpRequestException e)
        {
            throw new OrleansMlException(
                null,
                OrleansMlErrorCodes.Unavailable,
                state is { MayHaveExecuted: true, Call.IsRepeatable: false }
                    ? $"{state.Call} got no response: {state.LastFailure}. The request was not retried, because it may have been executed."
                    : $"{state.Call} could not reach a gateway after {Retries.Count(state.Tries)}: {state.LastFailure}. Check that a silo is running at the gateway address.",
                innerException: e
            );
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }

    private async ValueTask<HttpResponseMessage> TryAsync(ResilienceContext context)
    {
        var state = StateOf(context);
        var call = state.Call;
        var endpoint = _endpoints.Current;
        state.Tries++;
        state.Asked.Add(endpoint);
        using var request = new HttpRequestMessage(call.Method, new Uri(endpoint, call.Path))
        {
            Content = call.Content?.Invoke(),
        };
        request.Headers.Accept.ParseAdd(call.Accept);
        if ((call.Token ?? _options.ApiKey) is { Length: > 0 } token)
            request.Headers.Authorization = new("Bearer", token);
        // Lets the server reject the request before the upload instead of resetting the connection midway.
        if (call is { Transfer: true, Content: not null })
            request.Headers.ExpectContinue = true;
        if (call.Offset > 0)
            request.Headers.Range = new RangeHeaderValue(call.Offset, null);
        if (call.LastEventId is not null)
            request.Headers.Add("Last-Event-ID", call.LastEventId);
        try
        {
            var response = await _http.SendAsync(
                request,
                call.Streamed
                    ? HttpCompletionOption.ResponseHeadersRead
                    : HttpCompletionOption.ResponseContentRead,
                context.CancellationToken
            );
            _endpoints.RecordResponse();
            if (
                GatewayFailure.IsTransient(response.StatusCode)
                || response.StatusCode == HttpStatusCode.InsufficientStorage
            )
                Failed(
                    await GatewayFailure.DescribeAsync(call, response),
                    GatewayFailure.FailureOf(response.StatusCode)
                );
            return response;
        }
        catch (HttpRequestException e)
        {
            Failed(e.InnerException?.Message ?? e.Message, GatewayFailure.FailureOf(e));
            throw;
        }
        // The handler reports its connection timeout as a cancellation, which would not be retried.
        catch (OperationCanceledException e)
            when (e.InnerException is TimeoutException
                && !context.CancellationToken.IsCancellationRequested
            )
        {
            Failed("timed out", CallFailure.Lost);
            throw new HttpRequestException(e.Message, e);
        }
        catch (OperationCanceledException) when (!state.Caller.IsCancellationRequested)
        {
            Failed("timed out", CallFailure.Lost);
            throw;
        }

        void Failed(string what, CallFailure how)
        {
            state.MayHaveExecuted |= how is CallFailure.Away or CallFailure.Lost;
            state.Failure = how;
            state.LostAttempts += how is CallFailure.Lost ? 1 : 0;
            state.LastFailure = $"{endpoint.GetLeftPart(UriPartial.Authority)}: {what}";
            _endpoints.TurnFrom(endpoint);
        }
    }

    private ResiliencePipeline<HttpResponseMessage> BuildPipeline()
    {
        var builder = new ResiliencePipelineBuilder<HttpResponseMessage>
        {
            TimeProvider = _options.TimeProvider,
        };
        builder.AddTimeout(
            Limit(s => s.Call.Transfer ? _options.TransferTimeout : _options.Timeout + s.Call.Waits)
        );
        if (_options.MaxRetries > 0)
            builder.AddRetry(
                _retries.Strategy<HttpResponseMessage>(
                    (context, outcome) => ShouldRetry(StateOf(context), outcome),
                    (context, _) => _endpoints.IsOutage(StateOf(context).Failure),
                    (context, outcome) => Delay(StateOf(context), outcome.Result),
                    args => StateOf(args.Context).LastFailure
                )
            );
        builder.AddTimeout(Limit(GetAttemptTimeout));
        return builder.Build();
    }

    private TimeSpan GetAttemptTimeout(GatewayCallState state)
    {
        if (!state.Call.Transfer)
            return _options.AttemptTimeout + state.Call.Waits;
        if (state.Call.TransferBytes is not { } bytes || _options.MaxRetries == 0)
            return _options.TransferTimeout;

        // The limit doubles after each attempt that got no response, so that a slow link still gets through.
        var seconds =
            (TransferSeconds + bytes / TransferBytesPerSecond) * Math.Pow(2, state.LostAttempts);
        return TimeSpan.FromSeconds(Math.Min(seconds, _options.TransferTimeout.TotalSeconds));
    }

    private static TimeoutStrategyOptions Limit(Func<GatewayCallState, TimeSpan> limit) =>
        new() { TimeoutGenerator = args => new(limit(StateOf(args.Context))) };

    private static GatewayCallState StateOf(ResilienceContext context) =>
        context.Properties.GetValue(StateKey, null!);

    private bool ShouldRetry(GatewayCallState state, Outcome<HttpResponseMessage> outcome) =>
        (state.Call.IsRepeatable || !state.MayHaveExecuted)
        && !(state.Call.IsProbe && state.Asked.Contains(_endpoints.Current))
        && outcome switch
        {
            { Exception: TimeoutRejectedException } => true,
            { Exception: HttpRequestException e } => GatewayFailure.IsTransient(e),
            // Another silo may have disk space. Retrying this one is pointless until someone frees some.
            { Result.StatusCode: HttpStatusCode.InsufficientStorage } => !state.Asked.Contains(
                _endpoints.Current
            ),
            // A silo's long Retry-After says nothing about the other silos.
            { Result.StatusCode: HttpStatusCode.ServiceUnavailable }
                when !state.Asked.Contains(_endpoints.Current) => true,
            // Fail immediately if the requested delay exceeds the call's timeout.
            { Result: { } response } => GatewayFailure.IsTransient(response.StatusCode)
                && !(RetryAfter(response) > _options.Timeout),
            _ => false,
        };

    private TimeSpan? Delay(GatewayCallState state, HttpResponseMessage? response) =>
        // No delay before an untried endpoint. The endpoint list may have changed.
        !state.Asked.Contains(_endpoints.Current) ? TimeSpan.Zero
        : response is null ? null
        : RetryAfter(response);

    private TimeSpan? RetryAfter(HttpResponseMessage response) =>
        GatewayFailure.RetryAfter(response, _options.TimeProvider);
}
